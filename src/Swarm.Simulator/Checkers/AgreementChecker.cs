using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks consensus safety while at most f committee members are Byzantine: no two batches of a slot each get a quorum
/// of commit votes, in any ballots. Signed votes count even if they are never delivered. In single-vote mode this holds
/// per ballot, and the log picks between ballots. Also, all honest members that commit in a ballot commit to the same
/// batch, since only one can be prepared by a quorum.
/// </summary>
internal sealed class AgreementChecker(AgreementMode mode)
{
    private readonly Dictionary<(Slot, int Ballot, Digest Batch), HashSet<MemberKey>> _commits = [];
    private readonly Dictionary<(Slot, int Ballot), Digest> _decided = [];
    private readonly Dictionary<(Slot, int Ballot), Digest> _locks = [];
    private readonly Dictionary<Slot, Digest> _logged = [];
    private readonly Dictionary<(long Epoch, int Bucket), Committee> _committees = [];

    /// <summary>Checks a message that an agent signs or sends.</summary>
    internal string? OnSent(SimProcess from, PeerMessage message, SimWorld world)
    {
        SignedVote? vote = VoteIn(message);
        if (vote is not { Phase: VotePhase.Commit }
            || vote.Voter != from.Self || CommitteeOf(from, vote.Slot, world.Rules.Seats) is not { } committee
            || committee.RankOf(vote.Voter) < 0)
        {
            return null;
        }

        if (mode != AgreementMode.SingleVote && !from.Agent.IsByzantine
            && !_locks.TryAdd((vote.Slot, vote.Ballot), vote.Batch)
            && _locks[(vote.Slot, vote.Ballot)] != vote.Batch
            && IsSafe(committee, world))
        {
            return $"two batches were prepared in ballot {vote.Ballot} of slot {vote.Slot}";
        }

        (Slot, int, Digest) key = (vote.Slot, vote.Ballot, vote.Batch);
        if (!_commits.TryGetValue(key, out HashSet<MemberKey>? voters))
        {
            _commits[key] = voters = [];
        }

        if (!voters.Add(vote.Voter) || voters.Count != QuorumOf(committee.Members.Count))
        {
            return null;
        }

        (Slot, int) place = (vote.Slot, mode == AgreementMode.SingleVote ? vote.Ballot : 0);
        return _decided.TryAdd(place, vote.Batch) || _decided[place] == vote.Batch
            || !IsSafe(committee, world)
                ? null : $"slot {vote.Slot} was decided two ways";
    }

    /// <summary>Checks an applied entry.</summary>
    internal string? OnLogged(LogEntry entry)
    {
        if (entry is not LogEntry.Assigned assigned || mode == AgreementMode.SingleVote)
        {
            return null;
        }

        Digest batch = assigned.Certificate.Batch;
        return _logged.TryAdd(assigned.Slot, batch) || _logged[assigned.Slot] == batch
            ? null : $"slot {assigned.Slot} was decided two ways";
    }

    /// <summary>The vote in a message, if there is one.</summary>
    internal static SignedVote? VoteIn(PeerMessage message) => message switch
    {
        PeerMessage.VoteCast cast => cast.Vote,
        PeerMessage.Proposal proposal => proposal.Vote,
        _ => null,
    };

    /// <summary>
    /// The smallest size at which any two sets share an honest member, computed independently of the core.
    /// </summary>
    internal static int QuorumOf(int members)
    {
        int faults = (members - 1) / 3;
        int size = 1;
        while (2 * size - members < faults + 1)
        {
            size++;
        }

        return size;
    }

    // Whether at most f members of the committee are Byzantine.
    private static bool IsSafe(Committee committee, SimWorld world) => committee.Members.Count(
        member => world.Agents.Any(agent => agent.Id == member.Agent && agent.IsByzantine))
        <= (committee.Members.Count - 1) / 3;

    private Committee? CommitteeOf(SimProcess from, Slot slot, int seats)
    {
        if (_committees.TryGetValue((slot.Epoch, slot.Bucket), out Committee? known))
        {
            return known;
        }

        CoreQueries queries = from.Core.Queries;
        return queries.View.Epoch != slot.Epoch ? null
            : _committees[(slot.Epoch, slot.Bucket)] =
                Committee.Of(queries.Swarm, queries.View, slot.Bucket, seats);
    }
}
