using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using Swarm.Agent.EventLog.Connection;
using Swarm.Model;

namespace Swarm.IntegrationTests.Support;

/// <summary>Connects tests to a broker.</summary>
internal static class BrokerClients
{
    /// <summary>The settings for an external server.</summary>
    public static BrokerAccess AccessTo(string url) => new(url, Token: null, BrokerDurability.LossAccepted("a test"));

    /// <summary>A plain client with an agent's certificate and inbox, not yet connected.</summary>
    public static NatsConnection Create(BrokerAccess access, string agent, string? name = null) => new(new NatsOpts
    {
        Url = access.Url,
        Name = name ?? agent,
        InboxPrefix = BrokerPermissions.InboxOf(AgentId.Parse(agent)),
        TlsOpts = new NatsTlsOpts { ConfigureClientAuthentication = access.Secure },
        ConnectTimeout = TimeSpan.FromSeconds(10),
        RequestTimeout = TimeSpan.FromSeconds(20),
        ReconnectWaitMin = TimeSpan.FromMilliseconds(50),
    });

    /// <summary>The agent's own connection, open.</summary>
    public static async Task<BrokerConnection> OpenAsync(BrokerAccess access, AgentId agent, TimeProvider? time = null)
    {
        BrokerConnection connection = new(access, agent, NullLogger.Instance, time ?? TimeProvider.System);
        await connection.ConnectAsync(CancellationToken.None);
        return connection;
    }
}
