using System.Net;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Connects to the swarm's log: at the broker that <c>pool.url</c> names, at the one that a member reports, or at a
/// child process that this agent starts as the founder.
/// </summary>
internal sealed class EventLogService(
    AgentOptions options,
    PeerIdentity identity,
    GrpcPeerTransport peers,
    AgentLifetime lifetime,
    ILoggerFactory loggers,
    TimeProvider time,
    LabNetwork? lab = null) : IHostedService, IAsyncDisposable
{
    private const int MarkBytes = 8;

    private readonly SeedFile _seeds = new(options.State);
    private JetStreamEventLog? _eventLog;
    private LogLocation? _location;
    private LabRelay? _labRelay;

    /// <summary>The client of the log.</summary>
    internal JetStreamEventLog EventLog => _eventLog ?? throw AgentServices.NotStarted(this);

    /// <summary>The broker and the name of the log.</summary>
    internal LogLocation Location => _location ?? throw AgentServices.NotStarted(this);

    /// <summary>Whether this agent founds the swarm if the log is empty.</summary>
    internal bool MayFound { get; private set; }

    /// <summary>The child broker, or null if another agent or the operator runs the broker.</summary>
    internal BrokerProcess? Broker { get; private set; }

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> seeds = options.Join.Count > 0 ? options.Join : _seeds.Read();
        bool isFounder = seeds.Count == 0 && options.Pool.Url is null;
        LogLocation location = isFounder ? LocationAt(await StartBrokerAsync(cancellationToken))
            : options.Pool.Url is { } url ? LocationAt(ConfiguredBroker(url))
            : await AskSeedsAsync(seeds, cancellationToken);
        _location = location;
        _eventLog = new JetStreamEventLog(options.Pool, WithLabLatency(location), loggers, time);
        MayFound = isFounder || options.Pool.Url is not null;
        await SeedRetry.TryAsync(
            [location.Broker.Address],
            async _ =>
            {
                await _eventLog.StartAsync(MayFound, cancellationToken);
                return location;
            },
            time,
            cancellationToken);
        Log.PoolFound(
            loggers.CreateLogger<EventLogService>(), location.Broker.Address, location.Broker.Durability.Text);
        if (Broker is not null)
        {
            lifetime.Supervise(Broker.Watching);
        }
    }

    /// <summary>Stops the child broker, unless other agents use it and the stop request does not include it.</summary>
    public Task StopAsync(CancellationToken cancellationToken) =>
        Broker?.StopAsync(lifetime.Request?.WithBroker ?? false, cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await (_eventLog?.DisposeAsync() ?? default);
        await (Interlocked.Exchange(ref _labRelay, null)?.DisposeAsync() ?? default);
        await (Broker?.DisposeAsync() ?? default);
    }

    /// <summary>The reply that tells a joiner where the log and the members are.</summary>
    internal PeerWelcome Welcome(KnownSwarm known) =>
        new(options.Id, known.Swarm, Location.Broker.Url, Location.Broker.Token, Location.Swarm, known.Members)
        {
            BrokerHost = Location.Broker.Host,
        };

    private LogLocation WithLabLatency(LogLocation location)
    {
        if (lab is null || location.Broker.Host is not { } host || host == options.Id
            || lab.PathsTo(host.Text) is null)
        {
            return location;
        }

        _labRelay = new LabRelay(lab, host.Text, new Uri(location.Broker.Url), time);
        return location with { Broker = location.Broker with { Url = _labRelay.Url } };
    }

    private LogLocation LocationAt(BrokerAccess access) =>
        new(access, options.Pool.Name, options.Id)
        {
            SwarmMarker = Convert.ToHexStringLower(
                Digest.Of(Encoding.UTF8.GetBytes(identity.Credentials.Trust.Bundle.Swarm)).ToArray()[..MarkBytes]),
        };

    private async Task<BrokerAccess> StartBrokerAsync(CancellationToken cancellationToken)
    {
        BrokerOptions broker = options.Broker with { AcceptDataLoss = options.AcceptDataLoss };
        string host = options.Endpoint[..options.Endpoint.LastIndexOf(':')];
        BrokerEndpoint endpoint = new(identity.Credentials, IPAddress.Parse(options.Listen), host, options.Pool.Name);
        Broker = new BrokerProcess(broker, options.State, endpoint, loggers.CreateLogger<BrokerProcess>(), time);
        return await Broker.StartAsync(cancellationToken);
    }

    private BrokerAccess ConfiguredBroker(string url)
    {
        BrokerDurability durability = BrokerDurability.OfExternal(url, options.Pool.Durable, options.AcceptDataLoss);
        return new BrokerAccess(url, TokenFile.Read(options.Pool.TokenFile), durability)
        {
            Secure = BrokerTls.Secure(identity.Credentials, host: null),
        };
    }

    // The first seed that answers reports the broker. The members that it lists are the seeds after a restart.
    private Task<LogLocation> AskSeedsAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken) =>
        SeedRetry.TryAsync(
            seeds,
            async seed =>
            {
                PeerWelcome welcome = await peers.JoinAsync(seed, cancellationToken);
                await RegisterAtBrokerAsync(welcome, cancellationToken);
                _seeds.Write(
                    [.. welcome.Members.Select(member => member.Endpoint).Where(one => one != options.Endpoint)
                        .Append(seed)]);
                BrokerAccess access = new(
                    welcome.BrokerUrl, welcome.BrokerToken, BrokerDurability.ReportedBy(welcome.Host))
                {
                    Host = welcome.BrokerHost,
                    Secure = BrokerTls.Secure(identity.Credentials, welcome.BrokerHost),
                };
                return new LogLocation(access, welcome.Log, options.Id);
            },
            time,
            cancellationToken);

    // The agent that runs the broker admits only agents that have presented their certificate to it.
    private async Task RegisterAtBrokerAsync(PeerWelcome welcome, CancellationToken cancellationToken)
    {
        if (welcome.BrokerHost is not { } host || host == welcome.Host)
        {
            return;
        }

        KnownPeer known = welcome.Members.FirstOrDefault(member => member.Key.Agent == host)
            ?? throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"agent {host} runs the broker and is not currently in the swarm, so new agents cannot get access: "
                + "start it");
        await peers.JoinAsync(known.Endpoint, cancellationToken);
    }
}
