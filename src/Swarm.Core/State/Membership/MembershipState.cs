using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Membership;

/// <summary>
/// The membership in the replicated state. A view is installed if a quorum of the previous view voted for it or, after
/// an unanswered loss claim, a quorum of the remaining members. If none remains, a joiner installs a view of itself.
/// </summary>
/// <remarks>
/// A restarted member votes through its newest process. This is safe because the log accepts only the first valid view
/// of an epoch, so a double vote cannot install two views.
/// </remarks>
internal sealed partial class MembershipState
{
    /// <summary>The number of epochs in which votes can still be verified, the current one included.</summary>
    internal const int KeptEpochs = 16;

    private const int MaxClaimsPerAuthor = 4;

    private readonly SortedDictionary<ulong, LossClaimRecord> _claims = [];
    private readonly Queue<MemberView> _recentViews = new();

    /// <summary>The current view.</summary>
    internal MemberView View { get; private set; } = MemberView.None;

    /// <summary>The views of the kept epochs, oldest first.</summary>
    internal IEnumerable<MemberView> RecentViews => _recentViews;

    /// <summary>The swarm's id: the digest of its founding entry.</summary>
    internal Digest Swarm { get; private set; }

    /// <summary>The swarm-wide rules.</summary>
    internal SwarmRules Rules { get; private set; } = SwarmRules.Default;

    /// <summary>The active protocol version: its rules apply to the next entry.</summary>
    internal int Protocol { get; private set; } = ProtocolVersion.Oldest;

    /// <summary>
    /// Whether proposers rotate in the current view. It never changes within a view, because members that have read
    /// different amounts of the log must agree on a ballot's proposer.
    /// </summary>
    internal bool RotatesProposers { get; private set; }

    /// <summary>The highest protocol version that all members and joiners support.</summary>
    internal int CommonProtocol { get; private set; } = ProtocolVersion.Oldest;

    internal Roster Roster { get; } = new();

    internal BanList Bans { get; } = new();

    /// <summary>The number of membership entries that were applied.</summary>
    internal long Changes { get; private set; }

    internal bool IsFounded => View.Epoch > 0;

    /// <summary>This epoch's loss claims: their sequence numbers and the members that have not replied.</summary>
    internal IEnumerable<(ulong Sequence, IReadOnlyCollection<AgentId> Absent)> Claims =>
        _claims.Select(claim => (claim.Key, (IReadOnlyCollection<AgentId>)claim.Value.Absent));

    internal static bool IsMembershipEntry(LogEntry entry) => entry is LogEntry.Founded or LogEntry.Joining
        or LogEntry.Leaving or LogEntry.ViewInstalled or LogEntry.LossClaimed or LogEntry.LossRefuted
        or LogEntry.MemberBanned or LogEntry.MemberEvicted or LogEntry.MemberCleared
        or LogEntry.ProtocolActivated;

    /// <summary>Applies a membership entry.</summary>
    /// <param name="entry">The entry, with invalid signatures removed.</param>
    /// <param name="brokerMicros">The latest broker timestamp up to this entry.</param>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(AgentInput.LogEntryRead entry, long brokerMicros)
    {
        string? problem = Dispatch(entry, brokerMicros);
        Changes += problem is null ? 1 : 0;
        if (problem is null && entry.Event is LogEntry.Founded or LogEntry.Joining or LogEntry.Leaving
            or LogEntry.ViewInstalled)
        {
            CommonProtocol = Roster.CommonProtocol(View);
        }

        return problem;
    }

    private string? Dispatch(AgentInput.LogEntryRead entry, long brokerMicros) => entry.Event switch
    {
        LogEntry.Founded founded => Found(entry, founded),
        LogEntry.Joining joining => Join(entry, joining),
        LogEntry.Leaving leaving =>
            Roster.Leave(new MemberKey(entry.Author, leaving.Incarnation), brokerMicros) ? null : "it has already left",
        LogEntry.ViewInstalled installed => Install(entry.Author, installed, brokerMicros),
        LogEntry.LossClaimed claimed => ClaimLoss(entry with { BrokerMicros = brokerMicros }, claimed),
        LogEntry.LossRefuted present => RefuteClaim(entry, present),
        LogEntry.MemberBanned barred => Bans.Ban(barred.Proof),
        LogEntry.MemberEvicted evicted =>
            ValidateRelay(entry.Author, evicted.Agent) ?? Bans.Evict(evicted),
        LogEntry.MemberCleared cleared =>
            ValidateRelay(entry.Author, cleared.Agent) ?? Bans.Clear(cleared, View.Epoch),
        LogEntry.ProtocolActivated activated => Activate(entry.Author, activated.Protocol),
        _ => throw Invariant.Unreachable(entry.Event),
    };

    /// <summary>Whether an agent may vote on the next view.</summary>
    internal bool IsVoter(AgentId agent) => View.Find(agent) is not null;

    /// <summary>Whether an agent is a joiner that may claim the loss of all members, and then replace them.</summary>
    internal bool MayTakeOver(AgentId agent) =>
        Protocol >= ProtocolVersion.Takeover && !IsVoter(agent)
        && Roster.Find(agent) is { } joiner && Roster.IsCandidate(joiner.Key)
        && !Bans.Has(agent) && Bans.GetEvictionReason(agent) is null;

    private string? Found(AgentInput.LogEntryRead entry, LogEntry.Founded founded)
    {
        if (IsFounded)
        {
            return "the swarm is already founded";
        }

        CanonicalBytes bytes = new("swarm founded");
        bytes.Add((long)founded.Rules.Mode).Add(founded.Rules.Seats).Add(founded.Rules.Depth);
        Protocol = founded.Protocol;
        Rules = founded.Rules with { Limits = ReplayLimits.Original };
        if (Protocol >= ProtocolVersion.FoundingLimits)
        {
            Rules = founded.Rules;
            ReplayLimits limits = Rules.Limits;
            bytes.Add(founded.ProtocolInId ?? Protocol)
                .Add(limits.LossWaitMicros).Add(limits.StartWaitMicros).Add(limits.ProgressWaitMicros)
                .Add(limits.LimitGraceMicros).Add(limits.MaxSilenceMicros).Add(limits.MaxReleases)
                .Add(limits.MaxLostAgents);
        }

        Swarm = bytes.Add(founded.Nonce).Add(entry.Author.Text).Add(founded.PublicKey).Digest();
        Member founder = new(
            new MemberKey(entry.Author, new Incarnation(entry.Sequence)),
            founded.PublicKey,
            founded.Endpoint,
            UnderActiveRules(founded.Capabilities));
        Roster.Add(founder, founded.Nonce, founded.Protocol);
        SetView(MemberView.Of(1, [founder], []));
        RotatesProposers = Protocol >= ProtocolVersion.RotatingProposer;
        return null;
    }

    private string? Join(AgentInput.LogEntryRead entry, LogEntry.Joining joining)
    {
        MemberKey key = new(entry.Author, new Incarnation(entry.Sequence));
        Member joiner = new(key, joining.PublicKey, joining.Endpoint, UnderActiveRules(joining.Capabilities));
        return !IsFounded ? "there is no swarm yet"
            : joining.Protocol < Protocol ? $"the agent supports protocol {joining.Protocol}, the swarm uses {Protocol}"
            : Roster.Add(joiner, joining.Nonce, joining.Protocol) ? null
            : "the same process already requested to join";
    }

    private Capabilities UnderActiveRules(Capabilities offered)
    {
        if (Protocol < ProtocolVersion.ClusterJobs && offered.ClusterPlugins.Count > 0)
        {
            offered = offered with { ClusterPlugins = [] };
        }

        return Protocol < ProtocolVersion.FoundingLimits && offered.MatchesEveryPlacement
            ? offered with { IgnoresAnyPlace = true } : offered;
    }

    private string? Activate(AgentId author, int protocol)
    {
        string? problem = !IsVoter(author) ? "its author is not a member"
            : protocol <= Protocol ? $"protocol {Protocol} is already active"
            : protocol > CommonProtocol ? $"an agent supports only protocol {CommonProtocol}"
            : null;
        Protocol = problem is null ? protocol : Protocol;
        return problem;
    }

    private string? ClaimLoss(AgentInput.LogEntryRead entry, LogEntry.LossClaimed claimed)
    {
        SortedSet<AgentId> absent =
            [.. claimed.Absent.Where(agent => View.Find(agent) is not null && agent != entry.Author)];
        if (claimed.Epoch != View.Epoch
            || !(IsVoter(entry.Author) || (MayTakeOver(entry.Author) && absent.Count == View.Members.Count)))
        {
            return "it is for another epoch, or its author is not a member";
        }

        if (absent.Count == 0
            || _claims.Values.Any(claim => claim.Author == entry.Author && claim.Absent.SetEquals(absent)))
        {
            return "it names no member, or repeats an earlier claim";
        }

        // Keep only each author's latest claims, so that a flood of claims ages none of them.
        ulong[] own = [.. _claims.Where(claim => claim.Value.Author == entry.Author).Select(claim => claim.Key)];
        if (own.Length >= MaxClaimsPerAuthor)
        {
            _claims.Remove(own[0]);
        }

        _claims[entry.Sequence] = new LossClaimRecord(entry.Author, entry.BrokerMicros, absent);
        return null;
    }

    private string? RefuteClaim(AgentInput.LogEntryRead entry, LogEntry.LossRefuted present)
    {
        if (!_claims.TryGetValue(present.Claim, out LossClaimRecord? answered)
            || !answered.Absent.Contains(entry.Author))
        {
            return "no such loss claim names its author";
        }

        // One reply refutes all claims. Otherwise a Byzantine member could raise claims faster than they can be
        // answered.
        foreach ((ulong sequence, LossClaimRecord claim) in _claims.ToArray())
        {
            if (claim.Absent.Remove(entry.Author) && claim.Absent.Count == 0)
            {
                _claims.Remove(sequence);
            }
        }

        return null;
    }

    private string? Install(AgentId author, LogEntry.ViewInstalled installed, long brokerMicros)
    {
        string? problem = Validate(installed.View);
        if (problem is not null)
        {
            return problem;
        }

        // Capabilities come from each member's own join entry, not from this entry.
        MemberView view = MemberView.Of(
            installed.View.Epoch,
            installed.View.Members.Select(member => Roster.Find(member.Agent)!),
            Bans.Agents);
        problem = Validate(author, view, installed, brokerMicros);
        if (problem is null)
        {
            foreach (Member member in View.Members.Where(member => !view.Has(member.Key)))
            {
                Roster.MarkRemoved(member.Key, brokerMicros);
            }

            SetView(view);
            RotatesProposers = Protocol >= ProtocolVersion.RotatingProposer;
            _claims.Clear();
        }

        return problem;
    }

    private void SetView(MemberView view)
    {
        View = view;
        _recentViews.Enqueue(view);
        if (_recentViews.Count > KeptEpochs)
        {
            _recentViews.Dequeue();
        }
    }

    // A member may relay an operator's request unless it is banned or evicted, or the request is about itself.
    private string? ValidateRelay(AgentId author, AgentId about) =>
        author == about || !IsVoter(author) || Bans.Has(author) || Bans.GetEvictionReason(author) is not null
            ? $"{author} may not relay this operator request" : null;

    private string? Validate(MemberView view)
    {
        if (view.Epoch != View.Epoch + 1)
        {
            return $"its epoch is {view.Epoch}, the next is {View.Epoch + 1}";
        }

        MemberView rebuilt = MemberView.Of(view.Epoch, view.Members, Bans.Agents);
        bool isCanonical = rebuilt.BucketBits == view.BucketBits
            && rebuilt.Members.Select(member => member.Key).SequenceEqual(view.Members.Select(member => member.Key))
            && view.Members.Select(member => member.Agent).Distinct().Count() == view.Members.Count;
        bool known = view.Members.Count > 0
            && view.Members.All(
                member => Roster.IsCandidate(member.Key) && Bans.GetEvictionReason(member.Agent) is null);
        return isCanonical && known ? null : "its members are not a sorted list of current members and joiners";
    }

    private string? Validate(AgentId author, MemberView view, LogEntry.ViewInstalled installed, long brokerMicros)
    {
        SortedSet<AgentId> absent = [];
        if (installed.LossClaim != 0)
        {
            if (!_claims.TryGetValue(installed.LossClaim, out LossClaimRecord? claim)
                || brokerMicros < claim.BrokerMicros + Rules.Limits.LossWaitMicros)
            {
                return "its loss claim is unknown, refuted or too recent";
            }

            IEnumerable<AgentId> removed = View.Members
                .Select(member => member.Agent).Where(agent => view.Find(agent) is null);
            if (!claim.Absent.SetEquals(removed))
            {
                return "the members that it removes differ from those that did not answer the loss claim";
            }

            absent = claim.Absent;
        }

        if (absent.Count == View.Members.Count)
        {
            return view.Members is [var sole] && sole.Agent == author && MayTakeOver(author)
                ? null : "only a view of its author alone can replace all members";
        }

        Digest digest = view.DigestIn(Swarm);
        int votes = installed.Evidence
            .Where(vote => !vote.Signature.IsEmpty && vote.Epoch == view.Epoch && vote.View == digest)
            .Where(
                vote => IsVoter(vote.Voter.Agent) && Roster.IsNewest(vote.Voter) && !absent.Contains(vote.Voter.Agent))
            .Select(vote => vote.Voter.Agent).Distinct().Count();
        int needed = new Quorum(View.Members.Count - absent.Count).Size;
        return votes >= needed ? null : $"it has {votes} votes of {needed}";
    }

    /// <summary>A claim that members have failed.</summary>
    /// <param name="Author">The claiming member or joiner.</param>
    /// <param name="BrokerMicros">The broker time of the claim.</param>
    /// <param name="Absent">The members that have not replied.</param>
    private sealed record LossClaimRecord(AgentId Author, long BrokerMicros, SortedSet<AgentId> Absent);
}
