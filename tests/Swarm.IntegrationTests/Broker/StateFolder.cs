using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.IntegrationTests.Security;
using Swarm.Model;

namespace Swarm.IntegrationTests.Broker;

/// <summary>A temporary agent state folder and the brokers started in it. Disposal removes both.</summary>
public sealed class StateFolder : IAsyncDisposable
{
    private readonly List<BrokerProcess> _brokers = [];
    private readonly Dictionary<string, AgentIdentity> _identities = [];
    private readonly TestAuthority _authority = new();
    private readonly string _owner;

    public StateFolder(string? under = null, string owner = "owner")
    {
        _owner = owner;
        Path = under is null
            ? Directory.CreateTempSubdirectory("swarm-state-").FullName
            : Directory.CreateDirectory(System.IO.Path.Combine(under, $"swarm-{Guid.NewGuid():N}")).FullName;
    }

    public string Path { get; }

    public static AgentId Owner => AgentId.Parse("owner");

    /// <summary>The log's short name in subjects, for which the broker gives permissions.</summary>
    public static string Log => "s1";

    internal TestAuthority Swarm => _authority;

    internal async Task<BrokerProcess> BrokerAsync(BrokerOptions? options = null)
    {
        BrokerEndpoint endpoint = new(await IdentityAsync(_owner), IPAddress.Loopback, "127.0.0.1", Log);
        BrokerProcess broker = new(
            options ?? new BrokerOptions(), Path, endpoint, NullLogger<BrokerProcess>.Instance, TimeProvider.System);
        _brokers.Add(broker);
        return broker;
    }

    /// <summary>Authorizes an agent at a broker and returns its connection settings.</summary>
    internal async Task<BrokerAccess> AdmitAsync(BrokerProcess broker, string agent)
    {
        AgentIdentity identity = await IdentityAsync(agent);
        await broker.AdmitAsync(identity.Verdict, CancellationToken.None);
        return await AccessAsync(broker, agent);
    }

    /// <summary>Returns an agent's connection settings without authorizing it.</summary>
    internal async Task<BrokerAccess> AccessAsync(BrokerProcess broker, string agent)
    {
        AgentIdentity identity = await IdentityAsync(agent);
        return broker.Access! with
        {
            Secure = BrokerTls.Secure(identity, AgentId.Parse(_owner)),
            StoreFolder = agent == _owner ? broker.Access!.StoreFolder : null,
        };
    }

    internal async Task<AgentIdentity> IdentityAsync(string agent)
    {
        if (!_identities.TryGetValue(agent, out AgentIdentity? identity))
        {
            identity = await _authority.EnrolAsync(agent);
            _identities[agent] = identity;
        }

        return identity;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (BrokerProcess broker in _brokers)
        {
            await broker.StopAsync(evenIfUsed: true, CancellationToken.None);
            await broker.DisposeAsync();
        }

        await EndLeftoverAsync();
        _authority.Dispose();
        Directory.Delete(Path, recursive: true);
    }

    // A test that detaches from a broker and then fails leaves it running.
    private async Task EndLeftoverAsync()
    {
        try
        {
            if (ServerProcess.TryAdopt(new BrokerFiles(Path)) is { } server)
            {
                server.Kill();
                await server.StopAsync(TimeSpan.Zero, TimeProvider.System, CancellationToken.None);
                server.Dispose();
            }
        }
        catch (IOException)
        {
            // The disk is gone. This must not hide the test's own failure.
        }
    }
}
