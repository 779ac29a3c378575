using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using CopySet = Swarm.Agent.Storage.Content.CopySet;
using Digest = Swarm.Model.Digest;
using Member = Swarm.Core.Views.Member;
using MemberKey = Swarm.Core.Primitives.MemberKey;

namespace Swarm.Agent.Peers;

/// <summary>
/// The client side of peer communication: joins through a member, keeps a link to each peer that the core names, and
/// fetches blobs. Incoming calls go to <see cref="PeerService"/>.
/// </summary>
internal sealed class GrpcPeerTransport : IPeerTransport, IBlobSource, IAsyncDisposable
{
    // The minimum throughput of a replication, which determines its timeout.
    private const long SlowestBytesPerSecond = 256 * 1024;
    private static readonly TimeSpan s_surveyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_replicationTimeout = TimeSpan.FromMinutes(1);

    private readonly PeerIdentity _identity;
    private readonly PeerOptions _options;
    private readonly AgentMailbox _mailbox;
    private readonly LinkSettings _settings;
    private readonly PeerConnectionPool _connectionPool;
    private readonly TaskCompletionSource _incarnated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Task> _closing = [];
    private readonly ConcurrentDictionary<string, int> _failedJoins = [];

    // Replaced atomically by the agent loop and read from any thread.
    private volatile Dictionary<AgentId, PeerLink> _links = [];
    private long _droppedByClosed;
    private volatile SelfBox _self = new(default);
    private (PeerMessage Message, PeerEnvelope Envelope)? _last;

    internal GrpcPeerTransport(
        PeerOptions options,
        PeerIdentity identity,
        AgentMailbox mailbox,
        RouteTable routes,
        ILogger<GrpcPeerTransport> log,
        TimeProvider time)
    {
        _options = options;
        _identity = identity;
        _mailbox = mailbox;
        _settings = new LinkSettings(
            _incarnated.Task.WaitAsync, () => _self.Key, identity.Credentials.Callers, routes, options, log, time)
        {
            CountClosed = () => _links.Values.Count(link => !link.IsOpen),
        };
        _connectionPool = new PeerConnectionPool((holder, endpoint) => OpenConnection(holder, endpoint));
    }

    /// <inheritdoc/>
    public long Dropped =>
        _mailbox.Dropped + Interlocked.Read(ref _droppedByClosed) + _links.Values.Sum(link => link.Dropped);

    /// <summary>Notes an incoming message, which may spare the link to its sender a ping.</summary>
    internal void OnReceived(AgentInput.Peer input)
    {
        if (input.Message is PeerMessage.Heartbeat { Echo: > 0 })
        {
            _links.GetValueOrDefault(input.From.Agent)?.OnHeartbeatAnswered();
        }
    }

    /// <summary>Sets this agent's current incarnation. Links wait for the first call.</summary>
    internal void SetIncarnation(MemberKey self)
    {
        _self = new SelfBox(self);
        _incarnated.TrySetResult();
    }

    /// <summary>Whether there is an open link to an agent now.</summary>
    internal bool IsLinked(AgentId peer) => _links.TryGetValue(peer, out PeerLink? link) && link.IsOpen;

    /// <summary>Whether the open link to an agent shows that it has this agent's trust list.</summary>
    internal bool HasSameTrust(AgentId peer) =>
        _links.GetValueOrDefault(peer)?.TrustDigest == _identity.Credentials.Trust.DigestPrefix;

    /// <summary>Contacts whichever member of a swarm has an address.</summary>
    /// <returns>The information needed to join.</returns>
    /// <exception cref="SwarmException">
    /// The agent is unreachable, belongs to another swarm, refuses, or uses another protocol version.
    /// </exception>
    internal Task<PeerWelcome> JoinAsync(string endpoint, CancellationToken cancellationToken) =>
        JoinAsync(null, endpoint, cancellationToken);

    /// <summary>The same, but a named <paramref name="member"/> is also sought through others.</summary>
    internal async Task<PeerWelcome> JoinAsync(string? member, string endpoint, CancellationToken cancellationToken)
    {
        // Only a starting agent waits longer for a slow seed, because it would otherwise exit.
        int failures = _incarnated.Task.IsCompleted ? 0 : _failedJoins.AddOrUpdate(endpoint, 0, (_, last) => last + 1);
        PeerRoute? route = AgentId.TryParse(member ?? "", out AgentId peer) ? new(_settings.Routes, peer) : null;
        using PeerConnection connection =
            new(endpoint, null, _identity, _options.AfterFailures(failures), _settings.Time) { Route = route };
        PeerSession session = await connection.EnterAsync(cancellationToken);
        if (route is null)
        {
            _settings.Routes.AddSeed(session.Welcome.Host, endpoint);
        }

        _failedJoins.TryRemove(endpoint, out _);
        return LastWelcome = session.Welcome;
    }

    /// <summary>The last reply of a member that was contacted, or null.</summary>
    internal PeerWelcome? LastWelcome { get; private set; }

    /// <inheritdoc/>
    /// <remarks>Called only by the agent loop, so a broadcast can be encoded once.</remarks>
    public void Send(AgentId to, PeerMessage message)
    {
        if (!_links.TryGetValue(to, out PeerLink? link))
        {
            return;
        }

        if (_last is not { } last || !ReferenceEquals(last.Message, message))
        {
            last = (message, PeerCodec.Encode(message));
            _last = last;
        }

        link.Send(last.Envelope);
    }

    /// <inheritdoc/>
    public void Link(IReadOnlyList<Member> peers)
    {
        Member[] others =
            [.. peers.Reverse().DistinctBy(peer => peer.Agent).Where(peer => peer.Agent != _identity.Self)];
        _settings.Routes.SetMembers(others.ToDictionary(peer => peer.Agent.Text, peer => peer.Endpoint));
        Dictionary<AgentId, PeerLink> links = [];
        foreach (Member peer in others)
        {
            links[peer.Agent] = _links.TryGetValue(peer.Agent, out PeerLink? kept) && kept.Endpoint == peer.Endpoint
                ? kept
                : new PeerLink(peer.Agent, OpenConnection(peer.Agent, peer.Endpoint), _settings);
        }

        PeerLink[] gone = [.. _links.Values.Where(old => !links.ContainsValue(old))];
        _links = links;
        _closing.RemoveAll(closing => closing.IsCompleted);
        _closing.AddRange(gone.Select(CloseAsync));
    }

    /// <inheritdoc/>
    public async ValueTask<Stream> OpenAsync(
        DataOffer offer, long offsetBytes, long lengthBytes, CancellationToken cancellationToken)
    {
        // The stream has its own connection, which outlives the lease.
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(offer.Holder, offer.Endpoint);
        return await PeerCalls.RetryAsync(
            lease.Connection,
            token => lease.Connection.OpenBlobAsync(offer.Digest, offsetBytes, lengthBytes, token),
            cancellationToken);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<(ReadOnlyMemory<byte> Content, int ModeMask)> OpenSmallAsync(
        DataOffer offer,
        IReadOnlyList<Digest> digests,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(offer.Holder, offer.Endpoint);
        SmallRequest request = new();
        request.Digests.AddRange(digests.Select(ModelCodec.Encode));
        await foreach (SmallReply reply in PeerCalls.ReadAsync(
            lease.Connection,
            _ => lease.Connection.BulkClient.Small(request, cancellationToken: cancellationToken),
            cancellationToken))
        {
            for (int i = 0; i < reply.Contents.Count; i++)
            {
                yield return (reply.Contents[i].Memory, reply.ModeMasks.ElementAtOrDefault(i));
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<bool>> HoldsAsync(
        AgentId holder, string endpoint, IReadOnlyList<Digest> digests, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(holder, endpoint);
        HoldsRequest request = new() { Digests = { digests.Select(ModelCodec.Encode) } };
        HoldsReply reply = await PeerCalls.CallAsync(
            lease.Connection,
            peer => peer.HoldsAsync(
                request, deadline: AgentChannel.DeadlineIn(s_surveyTimeout), cancellationToken: cancellationToken),
            cancellationToken);
        return reply.IsHeld;
    }

    /// <inheritdoc/>
    public async ValueTask KeepAsync(
        AgentId holder, string endpoint, Digest digest, long sizeBytes, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(holder, endpoint);
        KeepRequest request = new() { Digest = ModelCodec.Encode(digest), SizeBytes = sizeBytes };
        TimeSpan timeout = s_replicationTimeout + TimeSpan.FromSeconds(sizeBytes / SlowestBytesPerSecond);
        await PeerCalls.CallAsync(
            lease.Connection,
            peer => peer.KeepAsync(
                request, deadline: AgentChannel.DeadlineIn(timeout), cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a peer to keep a copy set, and returns when it has all files.</summary>
    /// <exception cref="SwarmException">The agent is unreachable, refuses, or could not fetch them.</exception>
    internal async Task KeepCopiesAsync(
        AgentId keeper, string endpoint, CopySet set, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(keeper, endpoint);
        DateTime deadline =
            AgentChannel.DeadlineIn(s_replicationTimeout + TimeSpan.FromSeconds(set.Bytes / SlowestBytesPerSecond));
        await PeerCalls.CallAsync(
            lease.Connection,
            peer => peer.KeepCopiesAsync(
                CopySetCodec.Write(set), deadline: deadline, cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a peer, for each of some copy sets, whether it keeps it.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or refuses.</exception>
    internal async Task<IReadOnlyList<bool>> HoldsCopiesAsync(
        AgentId keeper, string endpoint, IEnumerable<CopySet> sets, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(keeper, endpoint);
        HoldsCopiesRequest request = new() { Sets = { sets.Select(CopySetCodec.Write) } };
        HoldsReply reply = await PeerCalls.CallAsync(
            lease.Connection,
            peer => peer.HoldsCopiesAsync(
                request, deadline: AgentChannel.DeadlineIn(s_replicationTimeout), cancellationToken: cancellationToken),
            cancellationToken);
        return reply.IsHeld;
    }

    /// <summary>Streams a task's output from the agent that ran it.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or never ran the task.</exception>
    internal async IAsyncEnumerable<TaskOutputChunk> LogsAsync(
        AgentId peer,
        string endpoint,
        PeerLogQuery query,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        PeerLogsRequest request = PeerLogs.Write(query);
        await foreach (LogChunk chunk in PeerCalls.ReadAsync(
            lease.Connection, client => client.Logs(request, cancellationToken: cancellationToken), cancellationToken))
        {
            yield return PeerLogs.Read(chunk);
        }
    }

    /// <summary>Streams the files that an attempt has left, from the agent that ran it.</summary>
    /// <exception cref="SwarmException">The agent is unreachable.</exception>
    internal async IAsyncEnumerable<LeftoverChunk> LeftoversAsync(
        AgentId peer,
        string endpoint,
        PeerLogQuery query,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        await foreach (LeftoverChunk chunk in PeerCalls.ReadAsync(
            lease.Connection,
            client => client.Leftovers(PeerLogs.Write(query), cancellationToken: cancellationToken),
            cancellationToken))
        {
            yield return chunk;
        }
    }

    /// <summary>Asks a peer for the bids that it had as the proposer of an attempt.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or refuses.</exception>
    internal async Task<BidsReply> BidsAsync(
        AgentId peer, string endpoint, BidsRequest request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await lease.Connection.BidsAsync(request, cancellationToken);
    }

    /// <summary>Asks a peer for the usage of its host.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or too old.</exception>
    internal async Task<HostUsage> UsageAsync(AgentId peer, string endpoint, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.UsageAsync(new UsageRequest(), cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a peer for the samples of an attempt that it runs.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or too old.</exception>
    internal async Task<AttemptUsageReply> AttemptUsageAsync(
        AgentId peer, string endpoint, AttemptUsageRequest request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.AttemptUsageAsync(request, cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a peer for the findings about its host.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or too old.</exception>
    internal async Task<SwarmHealthReply> HealthAsync(
        AgentId peer, string endpoint, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.HostHealthAsync(new SwarmHealthRequest(), cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a peer whether it can be a replica of the log.</summary>
    /// <exception cref="SwarmException">The agent is unreachable.</exception>
    internal async Task<CandidacyReply> CandidacyAsync(
        AgentId peer, string endpoint, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.CandidacyAsync(
                new(), deadline: AgentChannel.DeadlineIn(s_surveyTimeout), cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Downloads a backup of the log from its host.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or refuses.</exception>
    internal async Task BackupAsync(
        AgentId host, string endpoint, Stream destination, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(host, endpoint);
        await foreach (BackupChunk chunk in PeerCalls.ReadAsync(
            lease.Connection,
            _ => lease.Connection.BulkClient.Backup(
                new(), deadline: AgentChannel.DeadlineIn(timeout), cancellationToken: cancellationToken),
            cancellationToken))
        {
            await destination.WriteAsync(chunk.Content.Memory, cancellationToken);
        }
    }

    /// <summary>Passes on a user's request to collect garbage.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or refuses.</exception>
    internal async Task<CollectGarbageReply.Types.Agent> CollectAsync(
        AgentId peer, string endpoint, CollectGarbageRequest request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.CollectAsync(request, cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Passes on a user's request about lost submissions.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or too old.</exception>
    internal async Task<LostReply> LostAsync(
        AgentId peer, string endpoint, LostRequest request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection,
            client => client.LostSubmissionsAsync(
                request, deadline: AgentChannel.DeadlineIn(s_surveyTimeout), cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Asks a gateway to bring content from its site.</summary>
    /// <exception cref="SwarmException">The gateway or the site is unreachable, or the content is lost.</exception>
    internal async Task<SiteImportReply> ImportAsync(
        AgentId gateway, string endpoint, SiteImportRequest request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(gateway, endpoint);
        return await PeerCalls.CallAsync(
            lease.Connection, client => client.ImportAsync(request, cancellationToken: cancellationToken),
            cancellationToken);
    }

    /// <summary>Exchanges trust lists with a peer, so that both have the newer one.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or refuses.</exception>
    internal async Task ShareTrustAsync(KnownPeer peer, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer.Key.Agent, peer.Endpoint);
        await lease.Connection.ShareTrustAsync(cancellationToken);
    }

    /// <summary>Asks a peer to renew this agent's certificate.</summary>
    /// <exception cref="SwarmException">The agent is unreachable or cannot issue certificates.</exception>
    internal async Task<EnrolmentResult> RenewAsync(KnownPeer peer, byte[] request, CancellationToken cancellationToken)
    {
        using PeerConnectionPool.Lease lease = _connectionPool.Acquire(peer.Key.Agent, peer.Endpoint);
        return await lease.Connection.RenewAsync(request, cancellationToken);
    }

    /// <summary>Closes all links and connections.</summary>
    public async ValueTask DisposeAsync()
    {
        Link([]);
        await Task.WhenAll(_closing);
        _connectionPool.Dispose();
    }

    private PeerConnection OpenConnection(AgentId peer, string endpoint) =>
        new(endpoint, peer, _identity, _options, _settings.Time) { Route = new PeerRoute(_settings.Routes, peer) };

    private async Task CloseAsync(PeerLink link)
    {
        await link.DisposeAsync();
        Interlocked.Add(ref _droppedByClosed, link.Dropped);
    }

    /// <summary>Boxes this agent's key, so that the loop can replace it atomically while links read it.</summary>
    private sealed record SelfBox(MemberKey Key);
}
