using Swarm.Core.Local.Membership;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// Computes the ballot timeout: the time that a decision takes at the measured round-trip times, doubled for each
/// failed ballot. Late replies lengthen it (Jacobson, SIGCOMM 1988); missing replies do not.
/// </summary>
internal sealed class BallotTimeout(CoreSettings settings, ReplicatedState state, FailureDetector detector)
{
    // A bid, a proposal and two voting phases take two round trips. The third allows for loss and delay.
    private const int RoundTrips = 3;
    private const int MaxDoublings = 4;
    private const int RepeatsInBallot = 3;

    private readonly LongBidWait _longWait = new(settings, state);

    /// <summary>Whether a ballot has timed out, allowing for a proposer that waits for a faster member's bid.</summary>
    internal bool HasExpired(Round round, MemberKey self, long waitedMicros)
    {
        long overdue = waitedMicros - TimeoutMicros(round, self);
        return overdue > settings.EarlyBindingWaitMicros || (overdue > 0 && !_longWait.MayPayIn(round.Slot.Bucket));
    }

    /// <summary>The timeout of a round's current ballot.</summary>
    internal long TimeoutMicros(Round round, MemberKey self)
    {
        long first = settings.BallotMicros;
        if (RoundTripMicros(round, self) is { } known)
        {
            long wanted = settings.BidWaitMicros + (RoundTrips * known);
            first = Math.Clamp(wanted, settings.MinBallotMicros, settings.MaxBallotMicros);
        }

        first += state.Policy.BindsEarly ? settings.EarlyBindingWaitMicros : 0;
        return first << Math.Min(round.Ballot, MaxDoublings);
    }

    /// <summary>The interval between resends of messages that may have been lost.</summary>
    internal long ResendMicros(Round round, MemberKey self) => TimeoutMicros(round, self) / RepeatsInBallot;

    // The larger of the round trips to the proposer and to the farthest member of the nearest quorum; null until they
    // are measured.
    private long? RoundTripMicros(Round round, MemberKey self)
    {
        Span<long> trips = stackalloc long[round.Committee.Members.Count];
        int known = 0;
        MemberKey proposer = round.Committee.Proposer(round.Ballot);
        foreach (MemberKey member in round.Committee.Members)
        {
            long trip = member == self ? 0 : detector.RoundTripBoundMicros(member.Agent);
            if (trip > 0 || member == self)
            {
                trips[known++] = trip;
            }
            else if (member == proposer)
            {
                return null;
            }
        }

        trips[..known].Sort();
        int quorum = round.Committee.Quorum.Size;
        return known < quorum ? null
            : Math.Max(trips[quorum - 1], proposer == self ? 0 : detector.RoundTripBoundMicros(proposer.Agent));
    }
}
