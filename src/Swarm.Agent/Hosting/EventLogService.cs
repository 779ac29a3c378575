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
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Snapshots;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Connects to the swarm's log: at the broker that <c>pool.url</c> names, at the one that a member reports, at the
/// replicas, or at a child process that this agent starts as the founder.
/// </summary>
internal sealed class EventLogService(
    AgentOptions options,
    AgentFolders folders,
    PeerIdentity identity,
    GrpcPeerTransport peers,
    RouteTable routes,
    ReplicaDirectory replicas,
    RecoveryGossip gossip,
    ReplicaRegistration registration,
    ReplicaOffers offers,
    LogHosting hosting,
    LogBackups backups,
    StableSnapshots snapshots,
    AgentLifetime lifetime,
    ILoggerFactory loggers,
    TimeProvider time,
    LabNetwork? lab = null) : IHostedService, IAsyncDisposable
{
    private const int MarkBytes = 8;

    // A replicated log is unavailable during an election, and after a power cut until a majority has booted.
    private static readonly TimeSpan s_quorumTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_electionTimeout = TimeSpan.FromSeconds(15);

    private readonly SeedFile _seeds = new(options.State);
    private JetStreamEventLog? _eventLog;
    private LogLocation? _location;
    private LabRelay? _labRelay;
    private LogPath? _path;
    private long _recoveredMicros;
    private bool _hasReportedWait;
    private bool _needsOperator;

    /// <summary>The client of the log.</summary>
    internal JetStreamEventLog EventLog => _eventLog ?? throw AgentServices.NotStarted(this);

    /// <summary>The broker and the name of the log.</summary>
    internal LogLocation Location => _location ?? throw AgentServices.NotStarted(this);

    /// <summary>Whether this agent founds the swarm if the log is empty.</summary>
    internal bool MayFound { get; private set; }

    /// <summary>The addresses at which the log is or may soon be.</summary>
    internal string Address =>
        Location.Broker.CurrentUrls?.Invoke() is { Count: > 0 } urls && replicas.Current.Servers().Count > 0
        ? string.Join(',', urls) : Location.Broker.Address;

    /// <summary>Whether the log was recovered after this agent had found it.</summary>
    internal bool IsSuperseded => replicas.Current.RecoveredMicros != _recoveredMicros;

    /// <summary>Identifies the swarm, also after its log was restored on a new host.</summary>
    internal string SwarmMarker => Convert.ToHexStringLower(
        Digest.Of(Encoding.UTF8.GetBytes(identity.Credentials.Trust.Bundle.Swarm)).ToArray()[..MarkBytes]);

    // The survivor of a recovery may be a joiner, whose pool.name is not the log's.
    private string OwnLogName =>
        replicas.Current.Survivor is null ? options.Pool.Name : LogHosting.ReadLogName(options);

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (hosting.Replica is not null)
        {
            // It may have been replaced while it was down.
            await registration.RegisterAsync(all: true, cancellationToken);
        }

        string[] seeds = [.. options.Join.Union(_seeds.Read())];
        Protocol.V1.Replica? survivor = replicas.Current.RecoveredHost();
        _recoveredMicros = replicas.Current.RecoveredMicros;
        bool isReplica = hosting.IsReplicated && hosting.OwnServerIn(replicas.Current) is not null;
        bool isFounder = options.Pool.Url is null && !hosting.IsReplicated
            && (survivor is null ? seeds.Length == 0 : survivor.Agent == options.Name);
        LogLocation location = options.Pool.Url is { } url ? LocationAt(ConfiguredBroker(url))
            : isReplica ? OwnReplica()
            : isFounder ? LocationAt(Movable(await StartBrokerAsync(cancellationToken)))
            : await FindLogAsync(
                [.. seeds.Union(replicas.Current.Hosts().Select(host => host.Endpoint)).Except([options.Endpoint])],
                cancellationToken);
        _location = location;
        hosting.LogName = location.Swarm;
        _eventLog = new JetStreamEventLog(options.Pool, WithPaths(WithLabLatency(location)), loggers, time)
        {
            TemporaryFolder = folders.Scratch,
        };
        MayFound = isFounder || options.Pool.Url is not null;
        long began = time.GetTimestamp();
        await SeedRetry.TryAsync(
            [location.Broker.Address],
            async _ =>
            {
                if (IsSuperseded)
                {
                    return location;
                }

                if (backups.HasUnfinishedRestore)
                {
                    await _eventLog.ConnectAsync(cancellationToken);
                    await backups.UndoRestoreAsync(_eventLog, cancellationToken);
                }

                await OpenLogAsync(began, cancellationToken);
                if (options.Pool.Retention is not null)
                {
                    await backups.AllowPurgeAsync(_eventLog, cancellationToken);
                }

                return location;
            },
            time,
            cancellationToken,
            replicas.Current.Servers().Count == 0 ? null : s_quorumTimeout);
        if (IsSuperseded)
        {
            gossip.SaveForRestart();
            throw Superseded();
        }

        Log.PoolFound(loggers.CreateLogger<EventLogService>(), Address, location.Broker.Durability.Text);
    }

    // The connection stays open until disposal, and ReplicationService stops the servers.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await (_eventLog?.DisposeAsync() ?? default);
        await (_path?.DisposeAsync() ?? default);
        await (Interlocked.Exchange(ref _labRelay, null)?.DisposeAsync() ?? default);
    }

    /// <summary>The reply that tells a joiner where the log and the members are.</summary>
    internal PeerWelcome Welcome(KnownSwarm known)
    {
        offers.RefreshGrantRequest();
        return new(options.Id, known.Swarm, Location.Broker.Url, Location.Broker.Token, Location.Swarm, known.Members)
        {
            BrokerHost = hosting.IsReplicated ? null : Location.Broker.Host,
            Replicas = replicas.Current.AsOfMicros > 0 ? replicas.Current : null,
            RunsReplica = hosting.Replica is not null,
            Snapshots = snapshots.Newest,
        };
    }

    /// <summary>Takes the addresses that a host of the log reports, for the next connection attempt.</summary>
    internal void Follow(PeerWelcome host)
    {
        replicas.Adopt(host.Replicas);
        if (host.BrokerHost == host.Host && host.Host == Location.Broker.Host
            && Uri.TryCreate(host.BrokerUrl, UriKind.Absolute, out Uri? url) && url.Scheme == "tls")
        {
            _location = Location with { Broker = Location.Broker with { Url = host.BrokerUrl } };
        }
    }

    /// <summary>The error that ends an agent which may have read entries that a recovery has lost.</summary>
    internal SwarmException Superseded() => new(
        LogReader.StartAgain,
        $"the log was recovered from the copy on {replicas.Current.Survivor?.Agent}: restart the agent to replay it. "
        + RecoveryGossip.LostWork);

    private async Task OpenLogAsync(long began, CancellationToken cancellationToken)
    {
        try
        {
            await EventLog.StartAsync(MayFound, cancellationToken);
        }
        catch (SwarmException e) when (e.Code == ErrorCode.BrokerUnavailable && hosting.IsReplicated)
        {
            if (!_hasReportedWait && time.GetElapsedTime(began) > s_electionTimeout)
            {
                _hasReportedWait = true;
                Replication.Log.ReplicationStepFailed(
                    loggers.CreateLogger<EventLogService>(), BrokerErrors.MajorityRemedy);
            }

            // Without a majority, nats-server 2.15 says nothing about its streams. The agent must still take commands.
            if (_hasReportedWait && EventLog.IsConnected && hosting.Replica is { IsOpen: true }
                && BrokerErrors.IsOutage(e.InnerException))
            {
                EventLog.Open();
                return;
            }

            throw new SwarmException(e.Code, $"{e.Message}; {BrokerErrors.MajorityRemedy}", e);
        }
    }

    private LogLocation WithLabLatency(LogLocation location)
    {
        if (lab is null || location.Broker.Host is not { } host || host == options.Id
            || lab.PathsTo(host.Text) is null)
        {
            return location;
        }

        _labRelay = new LabRelay(lab, host.Text, new Uri(location.Broker.Url), time);
        return location with { Broker = location.Broker with { Url = _labRelay.Url, CurrentUrls = null } };
    }

    private LogLocation WithPaths(LogLocation location)
    {
        BrokerAddresses addresses = new(location.Broker.Url, null) { Moving = location.Broker.CurrentUrls };
        _path = new LogPath(routes, () => addresses.All) { IsEmulated = _labRelay is not null };
        return location with { Broker = location.Broker with { Dialer = _path } };
    }

    private LogLocation LocationAt(BrokerAccess access) =>
        new(access, OwnLogName, options.Id)
        {
            SwarmMarker = SwarmMarker,
            InheritsLimit = replicas.Current.Survivor is not null,
        };

    private async Task<BrokerAccess> StartBrokerAsync(CancellationToken cancellationToken)
    {
        BrokerOptions broker =
            options.Broker with { AcceptDataLoss = options.AcceptDataLoss, Executable = hosting.Executable };
        string host = HostPort.HostOf(options.Endpoint);
        BrokerEndpoint endpoint = new(identity.Credentials, IPAddress.Parse(options.Listen), host, OwnLogName);
        hosting.Standalone =
            new BrokerProcess(broker, options.State, endpoint, loggers.CreateLogger<BrokerProcess>(), time);
        BrokerAccess access = await hosting.Standalone.StartAsync(cancellationToken);
        lifetime.SuperviseUntilCanceled(hosting.Standalone.Watching);
        return access;
    }

    private LogLocation OwnReplica() => new(
        Movable(
            new BrokerAccess(
                "", null, hosting.Replica?.Process.Access?.Durability ?? BrokerDurability.ReportedBy(options.Id))),
        hosting.LogName,
        options.Id);

    // Follows the log from a single broker to the replicas, and from one replica to another. A server that does not
    // hold the log refuses agents, so all candidates can be tried.
    private BrokerAccess Movable(BrokerAccess single)
    {
        IReadOnlyList<string> Urls() =>
        [
            .. single.Host is null || hosting.IsReplicated ? []
                : new[] { single.LocalUrl ?? _location?.Broker.Url ?? single.Url },
            .. replicas.Current.Servers().OrderBy(server => server.Agent != options.Name)
                .Select(server => server.Url()),
        ];

        return single with
        {
            Url = single.Host is null ? string.Join(',', Urls()) : single.Url,
            CurrentUrls = Urls,
            IsMoving = () => replicas.Current is { Replicas.Count: 0 } set && set.Agreed() is not null,
            Secure = BrokerTls.Secure(
                identity.Credentials,
                name => name == single.Host?.Text || replicas.Current.Servers().Any(server => server.Agent == name)),
        };
    }

    private BrokerAccess ConfiguredBroker(string url)
    {
        BrokerDurability durability = BrokerDurability.OfExternal(url, options.Pool.Durable, options.AcceptDataLoss);
        return new BrokerAccess(url, TokenFile.Read(options.Pool.TokenFile), durability)
        {
            Secure = BrokerTls.Secure(identity.Credentials, host: null),
        };
    }

    // An agent that cannot start answers no 'swarm status', so its error names the remedy.
    private async Task<LogLocation> FindLogAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken)
    {
        if (seeds.Count == 0)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"the only address to join, {options.Endpoint}, is this agent's own: name another member with --join, "
                + "or remove 'join' if this agent is the founder");
        }

        try
        {
            return await WaitForSeedsAsync(seeds, cancellationToken);
        }
        catch (SwarmException down) when (down.Code == ErrorCode.PeerUnreachable
            && replicas.Current.Plan is { Host.Agent: var host, Standby.Agent: var standby })
        {
            throw new SwarmException(
                down.Code,
                $"{down.Message}; if {host} is gone for good, run 'swarm pool recover --name {standby} --force' on the "
                + $"host of {standby}",
                down);
        }
    }

    // Replicas answer only once they have a majority, so a member waits for them as long as they wait for each other.
    private async Task<LogLocation> WaitForSeedsAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await AskSeedsAsync(seeds, cancellationToken);
            }
            catch (SwarmException down) when (down.Code == ErrorCode.PeerUnreachable && !_needsOperator
                && replicas.Current.Replicas.Count > 0 && time.GetElapsedTime(began) < s_quorumTimeout)
            {
                Replication.Log.ReplicationStepFailed(loggers.CreateLogger<EventLogService>(), down.Message);
            }
        }
    }

    // The first seed that answers reports the broker. The members that it lists are the seeds after a restart.
    private async Task<LogLocation> AskSeedsAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken) =>
        await SeedRetry.TryAsync(
            await SeedOrder.AnsweringFirstAsync(seeds, peers.JoinAsync, routes.Settings.Log, time, cancellationToken),
            async seed =>
            {
                if (hosting.Replica is { IsOpen: true }
                    && replicas.Current.Servers().Any(server => server.Agent == options.Name))
                {
                    // The log was moved to the cluster while this agent was down.
                    return OwnReplica();
                }

                PeerWelcome welcome = await peers.JoinAsync(seed, cancellationToken);
                await registration.FollowSeedAsync(welcome, cancellationToken);
                string url = await RegisterAtBrokerAsync(welcome, cancellationToken);
                Protocol.V1.ReplicaSet set = replicas.Current;
                if (GetDisagreement(set, welcome) is { } reason)
                {
                    _needsOperator = true;
                    throw new SwarmException(ErrorCode.NotReady, $"agent {welcome.Host} {reason}");
                }

                _recoveredMicros = set.RecoveredMicros;
                _seeds.Write(
                    [.. welcome.Members.Select(member => member.Endpoint).Where(one => one != options.Endpoint)
                        .Append(seed)]);
                BrokerAccess access = new(url, welcome.BrokerToken, BrokerDurability.ReportedBy(welcome.Host))
                {
                    Host = welcome.BrokerHost,
                    Secure = BrokerTls.Secure(identity.Credentials, welcome.BrokerHost),
                };
                bool isExternal = welcome.BrokerHost is null && replicas.Current.Servers().Count == 0;
                return new LogLocation(isExternal ? access : Movable(access), welcome.Log, options.Id);
            },
            time,
            cancellationToken);

    // Only an operator can tell whether the seed or this agent is out of date.
    private string? GetDisagreement(Protocol.V1.ReplicaSet set, PeerWelcome seed)
    {
        string ifRestored = "If all copies of the log were lost, and a backup was restored in a new swarm, delete "
            + $"replicas.json in '{options.State}' and start again";
        return seed.Replicas?.RecoveredMicros > set.RecoveredMicros
                ? "reports a recovery of the log that no replica known here has signed: if an operator did recover "
                    + $"it, copy the survivor's replicas.json to '{options.State}'"
            : set.Survivor is { } survivor && set.Servers().Count == 0 && seed.BrokerHost?.Text != survivor.Agent
                ? $"still uses retired replicas: start {survivor.Agent}, which has the log, and name it with --join. "
                    + ifRestored
            : set.Replicas.Count > 0 && seed.BrokerHost is not null && !registration.HasReachedReplica
                ? $"uses a single broker, but the log was on {string.Join(", ", set.Replicas.Select(one => one.Agent))}"
                    + $", and none of those replicas answers: start them. {ifRestored}"
            : null;
    }

    // The agent that runs the broker admits only agents that have presented their certificate to it. Returns the
    // broker's address as that agent reports it, because a member's may be outdated.
    private async Task<string> RegisterAtBrokerAsync(PeerWelcome welcome, CancellationToken cancellationToken)
    {
        if (welcome.BrokerHost is not { } host || host == welcome.Host)
        {
            return welcome.BrokerUrl;
        }

        KnownPeer known = welcome.Members.FirstOrDefault(member => member.Key.Agent == host)
            ?? throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"agent {host} runs the broker and is not currently in the swarm, so new agents cannot get access: "
                + "start it");
        try
        {
            PeerWelcome own = await peers.JoinAsync(host.Text, known.Endpoint, cancellationToken);
            await registration.FollowSeedAsync(own, cancellationToken);
            return own.BrokerHost == host ? own.BrokerUrl : welcome.BrokerUrl;
        }
        catch (RejectedServerException other)
        {
            // The seed has accepted this agent, so its own enrolment is not at fault.
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"agent {host} runs the broker, but the server at {known.Endpoint} has no valid certificate of this "
                + $"swarm: start {host}; if it runs, correct its 'advertise'",
                other);
        }
    }
}
