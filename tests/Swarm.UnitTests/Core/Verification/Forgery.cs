using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>The ways in which a commit vote in a certificate can be invalid.</summary>
internal enum Forgery
{
    None,
    Unsigned,
    Truncated,
    FlippedBit,
    OfAnother,
    OfAnotherSwarm,
    OfAnotherEpoch,
    OfAnotherSlot,
    OfAnotherBallot,
    OfAnotherBatch,
    OfAPrepare,
    OfAnEarlierProcess,
    OfANonMember,
}

/// <summary>Creates invalid votes.</summary>
internal static class Forgeries
{
    /// <summary>A copy of a valid vote with one defect.</summary>
    internal static SignedVote Of(SignedSwarm swarm, SignedVote good, Forgery forgery)
    {
        MemberKey earlier = good.Voter with { Incarnation = new Incarnation(99) };
        MemberKey nonMember = new(AgentId.Parse("stranger"), good.Voter.Incarnation);
        return forgery switch
        {
            Forgery.None => good,
            Forgery.Unsigned => good with { Signature = default },
            Forgery.Truncated => good with { Signature = good.Signature[1..] },
            Forgery.FlippedBit => good with { Signature = Flipped(good.Signature) },
            Forgery.OfAnother => good with { Signature = swarm.Sign(good with { Voter = nonMember }).Signature },
            Forgery.OfAnotherSwarm => good with
            {
                Signature = FakeSignatures.Sign(good.Voter.Agent, Statement.Of(good, Digest.Of([66]))),
            },
            Forgery.OfAnotherEpoch => Signed(
                swarm, good, good with { Slot = good.Slot with { Epoch = good.Slot.Epoch - 1 } }),
            Forgery.OfAnotherSlot => Signed(swarm, good, good with { Slot = good.Slot.Next }),
            Forgery.OfAnotherBallot => Signed(swarm, good, good with { Ballot = good.Ballot + 1 }),
            Forgery.OfAnotherBatch => Signed(swarm, good, good with { Batch = Digest.Of([67]) }),
            Forgery.OfAPrepare => Signed(swarm, good, good with { Phase = VotePhase.Prepare }),
            Forgery.OfAnEarlierProcess => swarm.Sign(good with { Voter = earlier }),
            _ => swarm.Sign(good with { Voter = nonMember }),
        };
    }

    // The vote with the signature of a different one.
    private static SignedVote Signed(SignedSwarm swarm, SignedVote good, SignedVote other) =>
        good with { Signature = swarm.Sign(other).Signature };

    private static ReadOnlyMemory<byte> Flipped(ReadOnlyMemory<byte> signature)
    {
        byte[] bytes = signature.ToArray();
        bytes[^1] ^= 1;
        return bytes;
    }
}
