using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// No two batches of one slot gather a quorum of commit votes each, in whatever ballots, as long as no more of the
/// committee lie than it withstands. It counts the votes that are signed, whether or not anybody hears them. Where one
/// vote is enough this holds for each ballot alone: of two the log tells which stands. And all honest members that
/// commit in one ballot commit to one batch, as no two batches are prepared by a quorum each.
/// </summary>
internal sealed class AgreementChecker(AgreementMode mode)
{
    private readonly Dictionary<(Slot, int Ballot, Digest Batch), HashSet<MemberKey>> _commits = [];
    private readonly Dictionary<(Slot, int Ballot), Digest> _decided = [];
    private readonly Dictionary<(Slot, int Ballot), Digest> _locks = [];
    private readonly Dictionary<Slot, Digest> _logged = [];
    private readonly Dictionary<(long Epoch, int Bucket), Committee> _committees = [];

    /// <summary>Looks at what an agent signs or says.</summary>
    internal string? OnSaid(SimProcess from, PeerMessage message, SimWorld world)
    {
        SignedVote? vote = VoteIn(message);
        if (vote is not { Phase: VotePhase.Commit }
            || vote.Voter != from.Self || CommitteeOf(from, vote.Slot, world.Rules.Seats) is not { } committee
            || committee.RankOf(vote.Voter) < 0)
        {
            return null;
        }

        if (mode != AgreementMode.SingleVote && !from.Agent.IsLiar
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

    /// <summary>Looks at an entry that stands.</summary>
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
    /// The fewest of which any two sets share more than may lie: counted out, not taken from the core.
    /// </summary>
    internal static int QuorumOf(int members)
    {
        int liars = (members - 1) / 3;
        int size = 1;
        while (2 * size - members < liars + 1)
        {
            size++;
        }

        return size;
    }

    // Whether no more of them lie than they withstand.
    private static bool IsSafe(Committee committee, SimWorld world) => committee.Members.Count(
        member => world.Agents.Any(agent => agent.Id == member.Agent && agent.IsLiar))
        <= (committee.Members.Count - 1) / 3;

    private Committee? CommitteeOf(SimProcess from, Slot slot, int seats)
    {
        if (_committees.TryGetValue((slot.Epoch, slot.Bucket), out Committee? known))
        {
            return known;
        }

        CoreQueries reading = from.Core.Queries;
        return reading.View.Epoch != slot.Epoch ? null
            : _committees[(slot.Epoch, slot.Bucket)] =
                Committee.Of(reading.Swarm, reading.View, slot.Bucket, seats);
    }
}
