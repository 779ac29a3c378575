using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Drives view changes: proposes the next view, collects votes, and appends the view once a quorum agrees. Several
/// proposals may circulate; the first valid one in the log wins.
/// </summary>
internal sealed class ViewChanger(
    CoreSettings settings, ReplicatedState state, FailureDetector detector, AppendTracker appends,
    MembershipGossip gossip)
{
    private const int KeptVotes = 4;
    private const int InitialFanout = 4;

    // An evaluation visits every member, which is too expensive for each of thousands of inputs per second.
    private const long EvaluationIntervalMicros = 10_000;

    private const long GatheringPauseMicros = 250_000;
    private const long MaxGatheringMicros = 2_500_000;

    private readonly SortedDictionary<AgentId, List<(ViewVote Vote, Instant HeardAt)>> _votes = [];
    private readonly Dictionary<ulong, Instant> _claimsReadAt = [];
    private MemberKey _self;
    private MemberView? _wanted;
    private Digest _digest;
    private int _fanout;
    private Instant _evaluatedAt = new(long.MinValue / 2);
    private Instant _repeatAt;
    private Instant _agreedAt;
    private Instant _claimedAt = new(long.MinValue / 2);
    private Digest _agreed;
    private ulong _newestClaim;
    private long _upToDateAt = -1;
    private long _joined;
    private Instant _joinedAt;
    private Instant? _gatheringSince;
    private Instant? _unsettledSince;
    private Instant? _removingSince;

    /// <summary>Resets the state for a new view or a new incarnation.</summary>
    internal void Reset(MemberKey self)
    {
        _self = self;
        _votes.Clear();
        _wanted = null;
        _agreed = default;
        _evaluatedAt = new Instant(long.MinValue / 2);
        _claimedAt = new Instant(long.MinValue / 2);
        _gatheringSince = null;
        _unsettledSince = null;
        _removingSince = null;
    }

    /// <summary>Records the local time at which loss claims and join requests were read.</summary>
    internal void OnApplied(Instant now)
    {
        if (state.Views.Roster.Joined != _joined)
        {
            _joined = state.Views.Roster.Joined;
            _joinedAt = now;
            _gatheringSince ??= now;
        }

        ulong newest = state.Views.Claims.Select(claim => claim.Sequence).LastOrDefault();
        if (newest != _newestClaim)
        {
            _newestClaim = newest;
            ulong[] current = [.. state.Views.Claims.Select(claim => claim.Sequence)];
            foreach (ulong gone in _claimsReadAt.Keys.Except(current).ToArray())
            {
                _claimsReadAt.Remove(gone);
            }

            Array.ForEach(current, sequence => _claimsReadAt.TryAdd(sequence, now));
        }
    }

    /// <summary>Stores another member's vote, whether or not this agent agrees.</summary>
    internal void OnProposed(MemberKey from, PeerMessage.ViewProposed proposed, Instant now, Outbox outbox)
    {
        ViewVote vote = proposed.Vote;
        if (vote.Voter == from && !vote.Signature.IsEmpty && vote.Epoch == state.View.Epoch + 1)
        {
            AddVote(vote, now);
            Work(now, outbox);
        }
    }

    /// <summary>Stores the new votes that came over the rings.</summary>
    internal void OnForwarded(IEnumerable<ViewVote> votes, Instant now)
    {
        foreach (ViewVote vote in votes.Where(vote => state.Views.Roster.IsNewest(vote.Voter)))
        {
            AddVote(vote, now);
        }
    }

    /// <summary>Counts and sends this member's own vote once it is signed.</summary>
    internal void OnSigned(PeerMessage.ViewProposed proposed, Instant now, Outbox outbox)
    {
        if (proposed.Vote.Epoch == state.View.Epoch + 1 && proposed.Vote.Voter == _self)
        {
            AddVote(proposed.Vote, now);
            if (gossip.TrySpread(proposed.Vote, now))
            {
                _repeatAt = now.Plus(MembershipGossip.FallbackMicros);
            }
            else
            {
                SendVote(proposed, outbox);
            }

            Work(now, outbox);
        }
    }

    /// <summary>Proposes the next view, resends the vote, and appends the view once it is agreed.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        if (!state.Views.IsVoter(_self.Agent) || !state.Views.Roster.IsNewest(_self))
        {
            return;
        }

        if (now.Since(_evaluatedAt) >= EvaluationIntervalMicros)
        {
            _evaluatedAt = now;
            Evaluate(now, outbox);
        }

        if (_wanted is not null)
        {
            Install(now, outbox);
        }
    }

    private void Evaluate(Instant now, Outbox outbox)
    {
        if ((state.Views.Changes == _upToDateAt && detector.IsQuiet(now))
            || IsUpToDate(now) || Wanted(now) is not { Members.Count: > 0 } wanted)
        {
            _wanted = null;
            _removingSince = null;
        }
        else if (!IsUnsettled(now) && !IsGathering(now))
        {
            _removingSince ??= now;
            Propose(wanted, now, outbox);
        }
    }

    // An observer that keeps raising and withdrawing suspicions delays the view by about one failure timeout at most.
    private bool IsUnsettled(Instant now)
    {
        _unsettledSince = detector.IsUnsettled(now) ? _unsettledSince ?? now : null;
        return _unsettledSince is { } since && now.Since(since) <= settings.DeadAfterMicros + settings.RepeatMicros;
    }

    // Batch joiners that arrive together, because each view costs every member time proportional to its size.
    private bool IsGathering(Instant now) =>
        state.Views.Roster.Candidates.Count - state.View.Members.Count > ObserverRings.MaxMeshSize
        && _gatheringSince is { } since
        && now.Since(since) < MaxGatheringMicros
        && now.Since(_joinedAt) < GatheringPauseMicros;

    // Whether the current view is the desired one. This runs after every batch of inputs, so it does not build a view
    // to compare.
    private bool IsUpToDate(Instant now)
    {
        MemberView view = state.View;
        int place = 0;
        _upToDateAt = -1;
        foreach (Member member in state.Views.Roster.Candidates)
        {
            if (IsWanted(member, now)
                && (place == view.Members.Count || view.Members[place++].Key != member.Key))
            {
                return false;
            }
        }

        bool isUpToDate = place == view.Members.Count
            && state.Views.Bans.Agents.Where(agent => view.Find(agent) is not null).SequenceEqual(view.Barred);
        if (isUpToDate && place == state.Views.Roster.Candidates.Count)
        {
            _upToDateAt = state.Views.Changes;
        }

        return isUpToDate;
    }

    // A partly reachable joiner splits the votes. It must not block the removal of failed members, so after a timeout
    // the joiners wait for a later view.
    private MemberView Wanted(Instant now)
    {
        Member[] wanted = [.. state.Views.Roster.Candidates.Where(member => IsWanted(member, now))];
        Member[] staying = [.. wanted.Where(member => state.Views.IsVoter(member.Agent))];
        if (staying.Length == 0 || staying.Length == state.View.Members.Count)
        {
            _removingSince = null;
        }

        return MemberView.Of(
            state.View.Epoch + 1,
            _removingSince is { } since && now.Since(since) > settings.DeadAfterMicros ? staying : wanted,
            state.Views.Bans.Agents);
    }

    // The reachable members and joiners, each in its newest incarnation, unless evicted.
    private bool IsWanted(Member member, Instant now) =>
        state.Views.Bans.GetEvictionReason(member.Agent) is null
        && (member.Key == _self
            || (state.View.Has(member.Key) ? !detector.IsLost(member.Agent, now)
                : detector.IsAlive(member.Key, now) && CanHear(member)));

    // A joiner that cannot hear would count towards quorums and never vote. A restarted member counts already.
    private bool CanHear(Member joiner) =>
        detector.HasAnswered(joiner.Key) || state.Views.IsVoter(joiner.Agent)
        || settings.Protocol < ProtocolVersion.Probes;

    private void Propose(MemberView wanted, Instant now, Outbox outbox)
    {
        bool isNew = _wanted is null || !IsSame(_wanted, wanted);
        if (!isNew && now < _repeatAt)
        {
            return;
        }

        if (isNew)
        {
            _wanted = wanted;
            _digest = wanted.DigestIn(state.Views.Swarm);
            _fanout = state.View.Members.Count <= ObserverRings.MaxMeshSize ? int.MaxValue : InitialFanout;
        }

        _repeatAt = now.Plus(settings.RepeatMicros);
        if (OwnVote is { } own)
        {
            _fanout = (int)Math.Min(int.MaxValue, 2L * _fanout);
            SendVote(new PeerMessage.ViewProposed(own), outbox);
        }
        else
        {
            ViewVote vote = new(wanted.Epoch, _digest, _self, default);
            outbox.Add(new Effect.Sign(new PeerMessage.ViewProposed(vote), Statement.Of(vote, state.Views.Swarm)));
        }
    }

    private ViewVote? OwnVote => _votes.GetValueOrDefault(_self.Agent)?.Find(
        one => one.Vote.View == _digest && one.Vote.Voter == _self).Vote;

    private static bool IsSame(MemberView one, MemberView other) =>
        one.Epoch == other.Epoch
        && one.Members.Count == other.Members.Count
        && one.Barred.SequenceEqual(other.Barred)
        && one.Members.Zip(other.Members).All(pair => pair.First == pair.Second);

    // In a large swarm, the vote goes only to the first members that would append the view. The fanout doubles with
    // each resend.
    private void SendVote(PeerMessage.ViewProposed proposed, Outbox outbox)
    {
        foreach (Member member in Installers().Take(_fanout).Where(member => member.Agent != _self.Agent))
        {
            outbox.Send(member.Agent, proposed);
        }
    }

    // The members that stay, followed by those that are removed, whose votes still count.
    private IEnumerable<Member> Installers() =>
        state.View.Members.OrderBy(member => _wanted?.Has(member.Key) == true ? 0 : 1);

    private void Install(Instant now, Outbox outbox)
    {
        MemberView wanted = _wanted!;
        ViewVote[] votes =
        [
            .. _votes.Values.SelectMany(votes => votes).Where(one => IsCurrentVote(one.Vote, one.HeardAt, now))
                .Select(one => one.Vote),
        ];
        int members = state.View.Members.Count;
        ulong claim = 0;
        if (votes.Length < new Quorum(members).Size)
        {
            claim = LossClaim(wanted, votes.Length, now, outbox);
            if (claim == 0)
            {
                return;
            }
        }

        if (_agreed != _digest)
        {
            _agreed = _digest;
            _agreedAt = now;
        }

        // The first remaining member appends at once, and the others only if its entry does not appear.
        int rank = Installers().TakeWhile(member => member.Agent != _self.Agent).Count();
        if (now.Since(_agreedAt) >= rank * settings.AppendRankMicros)
        {
            appends.TryAppend(
                new AppendKey(AppendPurpose.View), new LogEntry.ViewInstalled(wanted, votes, claim), now, outbox);
        }
    }

    // A member that still wants a view repeats its vote, so old votes expire. On lossy links members briefly suspect
    // each other at different times, and adding up those votes would remove a member that is no longer suspected.
    private bool IsCurrentVote(ViewVote vote, Instant receivedAt, Instant now) =>
        vote.View == _digest
        && (vote.Voter == _self || now.Since(receivedAt) <= settings.DeadAfterMicros)
        && state.Views.IsVoter(vote.Voter.Agent)
        && state.Views.Roster.IsNewest(vote.Voter);

    // Too few members remain for a quorum. The absent ones are challenged in the log, and are removed only if they do
    // not reply there.
    private ulong LossClaim(MemberView wanted, int votes, Instant now, Outbox outbox)
    {
        AgentId[] lost =
        [
            .. state.View.Members.Select(member => member.Agent)
                .Where(agent => wanted.Find(agent) is null && detector.IsLost(agent, now)),
        ];
        if (lost.Length == 0 || votes < new Quorum(state.View.Members.Count - lost.Length).Size)
        {
            return 0;
        }

        // Use the oldest claim for exactly these members, from any author.
        foreach ((ulong sequence, IReadOnlyCollection<AgentId> absent) in state.Views.Claims)
        {
            if (absent.Count == lost.Length && absent.All(lost.Contains))
            {
                long waited = now.Since(_claimsReadAt[sequence]);
                return waited > state.Limits.LossWaitMicros + settings.RepeatMicros ? sequence : 0;
            }
        }

        // A member that replied is alive, and repeating the claim at once would only fill the log.
        if (now.Since(_claimedAt) >= state.Limits.LossWaitMicros)
        {
            _claimedAt = now;
            appends.TryAppend(
                new AppendKey(AppendPurpose.Loss), new LogEntry.LossClaimed(state.View.Epoch, lost), now, outbox);
        }

        return 0;
    }

    // Keeps the newest few votes per voter, so that a flood of votes displaces only the sender's own.
    private void AddVote(ViewVote vote, Instant now)
    {
        if (!_votes.TryGetValue(vote.Voter.Agent, out List<(ViewVote Vote, Instant HeardAt)>? votes))
        {
            _votes[vote.Voter.Agent] = votes = [];
        }

        votes.RemoveAll(known => known.Vote.View == vote.View);
        votes.Add((vote, now));
        if (votes.Count > KeptVotes)
        {
            votes.RemoveAt(0);
        }
    }
}
