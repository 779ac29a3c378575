using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// Carries signed suspicion reports to all members, and view votes to the root of the <see cref="MembershipTree"/>. All
/// items share that tree, so one message takes many of them. Delivery is not guaranteed: an author whose item has led
/// to no view after <see cref="FallbackMicros"/> sends it directly.
/// </summary>
internal sealed class MembershipGossip(CoreSettings settings, ReplicatedState state)
{
    /// <summary>How long an item is left to the rings.</summary>
    internal const long FallbackMicros = 1_000_000;

    // The first item leaves at once. Those that arrive during the pause after it leave together.
    private const long PauseMicros = 20_000;

    // For each voter and view. It bounds the memory against replays, and further votes go directly.
    private const int MaxVotes = 4;

    private readonly MembershipTree _tree = new(state);
    private readonly SortedDictionary<AgentId, Held<SignedSuspicion>> _reports = [];
    private readonly SortedDictionary<AgentId, Held<ViewVote>> _votes = [];
    private readonly Dictionary<MemberKey, long> _newestReports = [];
    private readonly Dictionary<MemberKey, HashSet<Digest>> _seenVotes = [];
    private MemberKey _self;
    private Instant _pausedUntil;

    /// <summary>Whether this agent uses the rings. A restarted one cannot, because the view lacks its key.</summary>
    internal bool IsEnabled => settings.GossipsMembership && state.Views.Protocol >= ProtocolVersion.RingMembership
        && state.View.Members.Count > ObserverRings.MaxMeshSize && state.View.Has(_self);

    /// <summary>Whether items wait to be forwarded.</summary>
    internal bool IsPending { get; private set; }

    /// <summary>The number of this agent's last signed report.</summary>
    internal long LastNumber { get; private set; }

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self)
    {
        _self = self;
        _reports.Clear();
        _votes.Clear();
        _newestReports.Clear();
        _seenVotes.Clear();
        IsPending = false;
    }

    /// <summary>Requests the signature of this agent's report, which then goes to <see cref="Accept"/>.</summary>
    internal void Spread(IReadOnlyList<AgentId> silent, Outbox outbox)
    {
        SignedSuspicion report = new(_self, ++LastNumber, silent, default);
        outbox.Add(new Effect.Sign(
            new PeerMessage.MembershipNews(state.View.Epoch, [report], []),
            Statement.Of(report, state.View.Epoch, state.Views.Swarm)));
    }

    /// <summary>Queues this agent's signed vote; false if it has to be sent directly.</summary>
    internal bool TrySpread(ViewVote vote, Instant now) => IsEnabled && TryHold(vote, _self.Agent, now);

    /// <summary>Queues the items of a verified message that are new, and returns them.</summary>
    internal PeerMessage.MembershipNews Accept(AgentId from, PeerMessage.MembershipNews news, Instant now) =>
        news.Epoch != state.View.Epoch ? new(news.Epoch, [], []) : new(
            news.Epoch,
            [.. news.Reports.Where(report => TryHold(report, from, now))],
            [.. news.Votes.Where(vote => TryHold(vote, from, now))]);

    /// <summary>Lets a direct report replace its observer's signed ones; false if a later one overtook it.</summary>
    internal bool TryReplace(MemberKey observer, PeerMessage.Suspected direct)
    {
        if (direct.Replaces < _newestReports.GetValueOrDefault(observer))
        {
            return false;
        }

        _newestReports[observer] = direct.Replaces;
        _reports.Remove(observer.Agent);
        return true;
    }

    /// <summary>Sends each neighbour the recent items that it lacks, so a new neighbour gets all of them.</summary>
    /// <param name="reported">The members that any observer reports, sorted by name.</param>
    /// <param name="now">The current time.</param>
    /// <param name="outbox">Receives the sends.</param>
    internal void Forward(IEnumerable<AgentId> reported, Instant now, Outbox outbox)
    {
        if (now < _pausedUntil)
        {
            return;
        }

        IsPending = false;
        if (!IsEnabled)
        {
            return;
        }

        _tree.Update(_self.Agent, [.. reported]);
        foreach (AgentId neighbour in _tree.Neighbours)
        {
            SignedSuspicion[] reports = TakeFor(neighbour, _reports.Values, now);
            ViewVote[] votes = neighbour == _tree.Parent ? TakeFor(neighbour, _votes.Values, now) : [];
            if (reports.Length + votes.Length > 0)
            {
                outbox.Send(neighbour, new PeerMessage.MembershipNews(state.View.Epoch, reports, votes));
                _pausedUntil = now.Plus(PauseMicros);
            }
        }
    }

    private static T[] TakeFor<T>(AgentId neighbour, IEnumerable<Held<T>> items, Instant now) =>
    [
        .. items.Where(held => now.Since(held.Since) < FallbackMicros && held.KnownTo.Add(neighbour))
            .Select(held => held.Item),
    ];

    private bool TryHold(SignedSuspicion report, AgentId from, Instant now)
    {
        if (report.Number <= _newestReports.GetValueOrDefault(report.Observer))
        {
            return false;
        }

        _newestReports[report.Observer] = report.Number;
        _reports[report.Observer.Agent] = new Held<SignedSuspicion>(report, now, [from, report.Observer.Agent]);
        IsPending = true;
        return true;
    }

    // A vote counts once, so that no forwarder can keep it from expiring.
    private bool TryHold(ViewVote vote, AgentId from, Instant now)
    {
        if (!_seenVotes.TryGetValue(vote.Voter, out HashSet<Digest>? seen))
        {
            _seenVotes[vote.Voter] = seen = [];
        }

        if (seen.Count == MaxVotes || !seen.Add(vote.View))
        {
            return false;
        }

        _votes[vote.Voter.Agent] = new Held<ViewVote>(vote, now, [from]);
        IsPending = true;
        return true;
    }

    /// <summary>An author's newest item, when it arrived, and the members that have it.</summary>
    private sealed record Held<T>(T Item, Instant Since, HashSet<AgentId> KnownTo);
}
