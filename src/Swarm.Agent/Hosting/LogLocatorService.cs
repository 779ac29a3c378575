using System.Collections.Concurrent;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Replication;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Follows the hosts of the log to new addresses, and keeps the saved seeds current. Any member may say where such a
/// host is, but only the host itself, or its signature, is believed about the log.
/// </summary>
internal sealed class LogLocatorService(
    AgentOptions options,
    EventLogService log,
    GrpcPeerTransport peers,
    SwarmDirectory swarm,
    ReplicaDirectory replicas,
    LogHosting hosting,
    RecoveryGossip gossip,
    AgentLifetime lifetime,
    TimeProvider time) : LoopService(lifetime)
{
    private const int MaxSeeds = 16;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    // The hosts of the log that are to be asked until they answer, with the endpoints that they announced.
    private readonly ConcurrentDictionary<string, string> _pending = new();
    private KnownSwarm? _saved;

    /// <summary>A host of the log that opens a link may have restarted at another address.</summary>
    internal void OnLinked(AgentId peer, string endpoint)
    {
        gossip.OnLinked(peer, endpoint);
        if (IsOtherHost(peer.Text))
        {
            _pending[peer.Text] = endpoint;
        }
    }

    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(s_interval, time);
        for (long turn = 1; await timer.WaitForNextTickAsync(cancellationToken); turn++)
        {
            SaveSeeds();
            bool isReplicated = replicas.Current.Replicas.Count > 0;
            bool isLost = !log.EventLog.IsConnected && (isReplicated || !log.MayFound);
            if (isLost || isReplicated)
            {
                await Task.WhenAll(
                    _pending.ToArray().Select(host => AskHostAsync(host.Key, host.Value, cancellationToken)));
            }

            if (log.IsSuperseded)
            {
                gossip.SaveForRestart();

                // An agent that fails leaves its servers running, which a retired replica must not be.
                await hosting.StopAsync(evenIfUsed: true, cancellationToken);
                await OrphanedBroker.EndAsync(options.State, time, cancellationToken);
                throw log.Superseded();
            }

            if (isLost && log.Location.Broker.CurrentUrls is not null)
            {
                await AskMemberAsync(turn, cancellationToken);
            }
        }
    }

    private bool IsOtherHost(string agent) => agent != options.Name && (replicas.Current.Replicas.Count > 0
        ? replicas.Current.HasReplica(agent) : agent == log.Location.Broker.Host?.Text);

    private KnownPeer[] OthersIn(KnownSwarm? known) =>
        [.. known?.Members.Where(member => member.Key.Agent != options.Id) ?? []];

    private async Task AskHostAsync(string host, string endpoint, CancellationToken cancellationToken)
    {
        if (IsOtherHost(host) && await AskAsync(host, endpoint, cancellationToken) is { } reply
            && reply.Host.Text == host)
        {
            _pending.TryRemove(KeyValuePair.Create(host, endpoint));
            log.Follow(reply);
        }
    }

    private async Task AskMemberAsync(long turn, CancellationToken cancellationToken)
    {
        if (OthersIn(swarm.Current) is { Length: > 0 } members && members[turn % members.Length] is var asked
            && await AskAsync(asked.Key.Agent.Text, asked.Endpoint, cancellationToken) is { } welcome)
        {
            await Task.WhenAll(welcome.Members.DistinctBy(one => one.Key.Agent)
                .Select(one => AskHostAsync(one.Key.Agent.Text, one.Endpoint, cancellationToken)));
        }
    }

    private async Task<PeerWelcome?> AskAsync(string member, string endpoint, CancellationToken cancellationToken)
    {
        try
        {
            PeerWelcome welcome = await peers.JoinAsync(member, endpoint, cancellationToken);
            gossip.Learn(welcome.Host, endpoint, welcome.Replicas);
            return welcome;
        }
        catch (Exception e) when (e is SwarmException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    // Until the log is replicated a founder must have no seeds, or it would not start its broker.
    private void SaveSeeds()
    {
        KnownSwarm? known = swarm.Current;
        if ((log.MayFound && replicas.Current.Replicas.Count == 0) || ReferenceEquals(known, _saved))
        {
            return;
        }

        try
        {
            SeedFile file = new(options.State);
            IReadOnlyList<string> old = file.Read();
            string[] current =
            [
                .. OthersIn(known).OrderBy(member => !IsOtherHost(member.Key.Agent.Text))
                    .Select(member => member.Endpoint).Take(MaxSeeds),
            ];
            if (current.Except(old).Any())
            {
                // The earlier seeds include addresses that no member advertises, such as a tunnel's.
                file.Write([.. current, .. old.Except(current).TakeLast(MaxSeeds)]);
            }

            _saved = known;
        }
        catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
        {
            // The disk is full; the next turn tries again.
        }
    }
}
