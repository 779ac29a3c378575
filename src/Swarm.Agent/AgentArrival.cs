using System.Net;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Broker;
using Swarm.Agent.Identity;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Pool;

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
    private NatsJobPool? _eventLog;
    private PoolPlace? _place;
    private LabRelay? _labRelay;

    /// <summary>The client of the log.</summary>
    internal NatsJobPool EventLog => _eventLog ?? throw AgentServices.NotStarted(this);

    /// <summary>The broker and the name of the log.</summary>
    internal PoolPlace Place => _place ?? throw AgentServices.NotStarted(this);

    /// <summary>Whether this agent founds the swarm if the log is empty.</summary>
    internal bool MayFound { get; private set; }

    /// <summary>The child broker, or null if another agent or the operator runs the broker.</summary>
    internal BrokerProcess? Broker { get; private set; }

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> seeds = options.Join.Count > 0 ? options.Join : _seeds.Read();
        bool isFounder = seeds.Count == 0 && options.Pool.Url is null;
        PoolPlace place = isFounder ? PlaceAt(await StartBrokerAsync(cancellationToken))
            : options.Pool.Url is { } url ? PlaceAt(Given(url))
            : await AskAsync(seeds, cancellationToken);
        _place = place;
        _eventLog = new NatsJobPool(options.Pool, WithLabLatency(place), loggers, time);
        MayFound = isFounder || options.Pool.Url is not null;
        await SeedRound.AskAsync(
            [place.Broker.Address],
            async _ =>
            {
                await _eventLog.StartAsync(MayFound, cancellationToken);
                return place;
            },
            time,
            cancellationToken);
        Log.PoolFound(loggers.CreateLogger<EventLogService>(), place.Broker.Address, place.Broker.Durability.Text);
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
        new(options.Id, known.Swarm, Place.Broker.Url, Place.Broker.Token, Place.Swarm, known.Members)
        {
            BrokerHost = Place.Broker.Host,
        };

    private PoolPlace WithLabLatency(PoolPlace place)
    {
        if (lab is null || place.Broker.Host is not { } host || host == options.Id
            || lab.With(host.Text) is null)
        {
            return place;
        }

        _labRelay = new LabRelay(lab, host.Text, new Uri(place.Broker.Url), time);
        return place with { Broker = place.Broker with { Url = _labRelay.Url } };
    }

    private PoolPlace PlaceAt(BrokerAccess access) =>
        new(access, options.Pool.Name, options.Id)
        {
            Mark = Convert.ToHexStringLower(
                Digest.Of(Encoding.UTF8.GetBytes(identity.Credentials.Trust.Bundle.Swarm)).ToArray()[..MarkBytes]),
        };

    private async Task<BrokerAccess> StartBrokerAsync(CancellationToken cancellationToken)
    {
        BrokerOptions broker = options.Broker with { AcceptDataLoss = options.AcceptDataLoss };
        string host = options.Endpoint[..options.Endpoint.LastIndexOf(':')];
        BrokerDoor door = new(identity.Credentials, IPAddress.Parse(options.Listen), host, options.Pool.Name);
        Broker = new BrokerProcess(broker, options.State, door, loggers.CreateLogger<BrokerProcess>(), time);
        return await Broker.StartAsync(cancellationToken);
    }

    private BrokerAccess Given(string url)
    {
        BrokerDurability durability = BrokerDurability.OfGiven(url, options.Pool.Durable, options.AcceptDataLoss);
        return new BrokerAccess(url, TokenFile.Read(options.Pool.TokenFile), durability)
        {
            Secure = BrokerTls.Secure(identity.Credentials, host: null),
        };
    }

    // The first seed that answers reports the broker. The members that it lists are the seeds after a restart.
    private Task<PoolPlace> AskAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken) =>
        SeedRound.AskAsync(
            seeds,
            async seed =>
            {
                PeerWelcome welcome = await peers.JoinAsync(seed, cancellationToken);
                await EnterAtBrokerAsync(welcome, cancellationToken);
                _seeds.Write(
                    [.. welcome.Members.Select(member => member.Endpoint).Where(one => one != options.Endpoint).Append(seed)]);
                BrokerAccess access = new(
                    welcome.BrokerUrl, welcome.BrokerToken, BrokerDurability.ReportedBy(welcome.Host))
                {
                    Host = welcome.BrokerHost,
                    Secure = BrokerTls.Secure(identity.Credentials, welcome.BrokerHost),
                };
                return new PoolPlace(access, welcome.Log, options.Id);
            },
            time,
            cancellationToken);

    // The agent that runs the broker admits only agents that have presented their certificate to it.
    private async Task EnterAtBrokerAsync(PeerWelcome welcome, CancellationToken cancellationToken)
    {
        if (welcome.BrokerHost is not { } host || host == welcome.Host)
        {
            return;
        }

        KnownPeer known = welcome.Members.FirstOrDefault(member => member.Key.Agent == host)
            ?? throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"agent {host} runs the broker and is not currently in the swarm, so new agents cannot get access: start "
                    + "it");
        await peers.JoinAsync(known.Endpoint, cancellationToken);
    }
}
