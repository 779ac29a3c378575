using Swarm.Core.Consensus;
using Swarm.Core.Signing;

namespace Swarm.Core.Membership;

/// <summary>
/// Drives view changes: proposes the next view, collects votes, and appends the view once a quorum agrees. Several
/// proposals may circulate; the first valid one in the log wins.
/// </summary>
internal sealed class ViewChanger(CoreSettings settings, LogFold fold, FailureDetector detector, AppendTable appends)
{
    private const int KeptVotes = 4;
    private const int FirstReach = 4;

    // An evaluation visits every member, which is too expensive for each of thousands of inputs per second.
    private const long LookMicros = 10_000;

    private const long GatheringPauseMicros = 250_000;
    private const long MostGatheringMicros = 2_500_000;

    private readonly SortedDictionary<AgentId, List<(CutVote Vote, Instant HeardAt)>> _votes = [];
    private readonly Dictionary<ulong, Instant> _claimsReadAt = [];
    private MemberKey _self;
    private MemberView? _wanted;
    private Digest _digest;
    private int _reach;
    private Instant _lookedAt = new(long.MinValue / 2);
    private Instant _saidAt;
    private Instant _agreedAt;
    private Instant _claimedAt = new(long.MinValue / 2);
    private Digest _agreed;
    private ulong _newestClaim;
    private long _contentAt = -1;
    private long _joined;
    private Instant _joinedAt;
    private Instant? _gatheringSince;
    private Instant? _unsettledSince;
    private Instant? _cutSince;

    /// <summary>Resets the state for a new view or a new incarnation.</summary>
    internal void Reset(MemberKey self)
    {
        _self = self;
        _votes.Clear();
        _wanted = null;
        _agreed = default;
        _lookedAt = new Instant(long.MinValue / 2);
        _claimedAt = new Instant(long.MinValue / 2);
        _gatheringSince = null;
        _unsettledSince = null;
        _cutSince = null;
    }

    /// <summary>Records the local time at which loss claims and join requests were read.</summary>
    internal void OnFolded(Instant now)
    {
        if (fold.Views.Roster.Joined != _joined)
        {
            _joined = fold.Views.Roster.Joined;
            _joinedAt = now;
            _gatheringSince ??= now;
        }

        ulong newest = fold.Views.Claims.Select(claim => claim.Sequence).LastOrDefault();
        if (newest != _newestClaim)
        {
            _newestClaim = newest;
            ulong[] standing = [.. fold.Views.Claims.Select(claim => claim.Sequence)];
            foreach (ulong gone in _claimsReadAt.Keys.Except(standing).ToArray())
            {
                _claimsReadAt.Remove(gone);
            }

            Array.ForEach(standing, sequence => _claimsReadAt.TryAdd(sequence, now));
        }
    }

    /// <summary>Stores another member's vote, whether or not this agent agrees.</summary>
    internal void OnProposed(MemberKey from, PeerMessage.CutProposed proposed, Instant now, Outbox outbox)
    {
        CutVote vote = proposed.Vote;
        if (vote.Voter == from && !vote.Signature.IsEmpty && vote.Epoch == fold.View.Epoch + 1)
        {
            Keep(vote, now);
            Work(now, outbox);
        }
    }

    /// <summary>Counts and sends this member's own vote once it is signed.</summary>
    internal void OnSigned(PeerMessage.CutProposed proposed, Instant now, Outbox outbox)
    {
        if (proposed.Vote.Epoch == fold.View.Epoch + 1 && proposed.Vote.Voter == _self)
        {
            Keep(proposed.Vote, now);
            Tell(proposed, outbox);
            Work(now, outbox);
        }
    }

    /// <summary>Proposes the next view, resends the vote, and appends the view once it is agreed.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        if (!fold.Views.IsVoter(_self.Agent) || !fold.Views.Roster.IsNewest(_self))
        {
            return;
        }

        if (now.Since(_lookedAt) >= LookMicros)
        {
            _lookedAt = now;
            Look(now, outbox);
        }

        if (_wanted is not null)
        {
            Install(now, outbox);
        }
    }

    private void Look(Instant now, Outbox outbox)
    {
        if ((fold.Views.Changes == _contentAt && detector.IsQuiet(now))
            || IsContent(now) || Wanted(now) is not { Members.Count: > 0 } wanted)
        {
            _wanted = null;
            _cutSince = null;
        }
        else if (!IsUnsettled(now) && !IsGathering(now))
        {
            _cutSince ??= now;
            Say(wanted, now, outbox);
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
        fold.Views.Roster.Candidates.Count - fold.View.Members.Count > ObserverRings.MostInMesh
        && _gatheringSince is { } since
        && now.Since(since) < MostGatheringMicros
        && now.Since(_joinedAt) < GatheringPauseMicros;

    // Whether the current view is the desired one. This runs after every batch of inputs, so it does not build a view
    // to compare.
    private bool IsContent(Instant now)
    {
        MemberView view = fold.View;
        int place = 0;
        _contentAt = -1;
        foreach (Member member in fold.Views.Roster.Candidates)
        {
            if (IsWanted(member, now)
                && (place == view.Members.Count || view.Members[place++].Key != member.Key))
            {
                return false;
            }
        }

        bool isContent = place == view.Members.Count
            && fold.Views.Bars.Agents.Where(agent => view.Find(agent) is not null).SequenceEqual(view.Barred);
        if (isContent && place == fold.Views.Roster.Candidates.Count)
        {
            _contentAt = fold.Views.Changes;
        }

        return isContent;
    }

    // A partly reachable joiner splits the votes. It must not block the removal of failed members, so after a timeout
    // the joiners wait for a later view.
    private MemberView Wanted(Instant now)
    {
        Member[] wanted = [.. fold.Views.Roster.Candidates.Where(member => IsWanted(member, now))];
        Member[] staying = [.. wanted.Where(member => fold.Views.IsVoter(member.Agent))];
        if (staying.Length == 0 || staying.Length == fold.View.Members.Count)
        {
            _cutSince = null;
        }

        return MemberView.Of(
            fold.View.Epoch + 1,
            _cutSince is { } since && now.Since(since) > settings.DeadAfterMicros ? staying : wanted,
            fold.Views.Bars.Agents);
    }

    // The reachable members and joiners, each in its newest incarnation, unless evicted.
    private bool IsWanted(Member member, Instant now) =>
        fold.Views.Bars.WhyEvicted(member.Agent) is null
        && (member.Key == _self
            || (fold.View.Has(member.Key) ? !detector.IsLost(member.Agent, now)
                : detector.IsAlive(member.Key, now)));

    private void Say(MemberView wanted, Instant now, Outbox outbox)
    {
        bool isNew = _wanted is null || !IsSame(_wanted, wanted);
        if (!isNew && now.Since(_saidAt) < settings.RepeatMicros)
        {
            return;
        }

        if (isNew)
        {
            _wanted = wanted;
            _digest = wanted.DigestIn(fold.Views.Swarm);
            _reach = fold.View.Members.Count <= ObserverRings.MostInMesh ? int.MaxValue : FirstReach;
        }

        _saidAt = now;
        if (OwnVote is { } own)
        {
            _reach = (int)Math.Min(int.MaxValue, 2L * _reach);
            Tell(new PeerMessage.CutProposed(own), outbox);
        }
        else
        {
            CutVote vote = new(wanted.Epoch, _digest, _self, default);
            outbox.Add(new Effect.Sign(new PeerMessage.CutProposed(vote), Statement.Of(vote, fold.Views.Swarm)));
        }
    }

    private CutVote? OwnVote => _votes.GetValueOrDefault(_self.Agent)?.Find(
        one => one.Vote.View == _digest && one.Vote.Voter == _self).Vote;

    private static bool IsSame(MemberView one, MemberView other) =>
        one.Epoch == other.Epoch
        && one.Members.Count == other.Members.Count
        && one.Barred.SequenceEqual(other.Barred)
        && one.Members.Zip(other.Members).All(pair => pair.First == pair.Second);

    // In a large swarm, the vote goes only to the first members that would append the view. The fanout doubles with
    // each resend.
    private void Tell(PeerMessage.CutProposed proposed, Outbox outbox)
    {
        foreach (Member member in Installers().Take(_reach).Where(member => member.Agent != _self.Agent))
        {
            outbox.Send(member.Agent, proposed);
        }
    }

    // The members that stay, followed by those that are removed, whose votes still count.
    private IEnumerable<Member> Installers() =>
        fold.View.Members.OrderBy(member => _wanted?.Has(member.Key) == true ? 0 : 1);

    private void Install(Instant now, Outbox outbox)
    {
        MemberView wanted = _wanted!;
        CutVote[] votes =
        [
            .. _votes.Values.SelectMany(votes => votes).Where(one => IsMeant(one.Vote, one.HeardAt, now))
                .Select(one => one.Vote),
        ];
        int members = fold.View.Members.Count;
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
                new AppendKey(AppendPurpose.View), new PoolEvent.ViewInstalled(wanted, votes, claim), now, outbox);
        }
    }

    // A member that still wants a view repeats its vote, so old votes expire. On lossy links members briefly suspect
    // each other at different times, and adding up those votes would remove a member that is no longer suspected.
    private bool IsMeant(CutVote vote, Instant heardAt, Instant now) =>
        vote.View == _digest
        && (vote.Voter == _self || now.Since(heardAt) <= settings.DeadAfterMicros)
        && fold.Views.IsVoter(vote.Voter.Agent)
        && fold.Views.Roster.IsNewest(vote.Voter);

    // Too few members remain for a quorum. The absent ones are challenged in the log, and are removed only if they do
    // not reply there.
    private ulong LossClaim(MemberView wanted, int votes, Instant now, Outbox outbox)
    {
        AgentId[] lost =
        [
            .. fold.View.Members.Select(member => member.Agent)
                .Where(agent => wanted.Find(agent) is null && detector.IsLost(agent, now)),
        ];
        if (lost.Length == 0 || votes < new Quorum(fold.View.Members.Count - lost.Length).Size)
        {
            return 0;
        }

        // Use the oldest claim for exactly these members, from any author.
        foreach ((ulong sequence, IReadOnlyCollection<AgentId> absent) in fold.Views.Claims)
        {
            if (absent.Count == lost.Length && absent.All(lost.Contains))
            {
                long waited = now.Since(_claimsReadAt[sequence]);
                return waited > fold.Limits.LossWaitMicros + settings.RepeatMicros ? sequence : 0;
            }
        }

        // A member that replied is alive, and repeating the claim at once would only fill the log.
        if (now.Since(_claimedAt) >= fold.Limits.LossWaitMicros)
        {
            _claimedAt = now;
            appends.TryAppend(
                new AppendKey(AppendPurpose.Loss), new PoolEvent.LossClaimed(fold.View.Epoch, lost), now, outbox);
        }

        return 0;
    }

    // Keeps the newest few votes per voter, so that a flood of votes displaces only the sender's own.
    private void Keep(CutVote vote, Instant now)
    {
        if (!_votes.TryGetValue(vote.Voter.Agent, out List<(CutVote Vote, Instant HeardAt)>? votes))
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
