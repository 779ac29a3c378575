using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Messages;
using Swarm.Model;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every kind of peer message.</summary>
internal static class Messages
{
    internal static Gen<PeerMessage> All { get; } =
        Gen.OneOf(
            Heartbeat, Suspected, BidMade, Proposal, VoteCast, PreparesCollected, BallotChanged, CutProposed, Needed,
            Offered, LatenciesTold, RingsProposed, RingsVoted, Passed);

    /// <summary>The messages that carry their sender's signature.</summary>
    internal static Gen<PeerMessage> Signed => Gen.OneOf(Proposal, VoteCast, BallotChanged, CutProposed, RingsVoted);

    private static Gen<PeerMessage> Heartbeat =>
        from number in Nouns.Longs
        from folded in Nouns.Sequences
        from echo in Nouns.Longs
        select (PeerMessage)new PeerMessage.Heartbeat(number, folded, echo);

    private static Gen<PeerMessage> Suspected =>
        from epoch in Nouns.Longs
        from silent in Nouns.Agents.ArrayOf()
        select (PeerMessage)new PeerMessage.Suspected(epoch, silent);

    private static Gen<PeerMessage> BidMade =>
        from slot in Nouns.Slots
        from basis in Nouns.Sequences
        from numbers in Nouns.Ints.Three()
        from busy in Nouns.Longs.ArrayOf(3)
        from items in Items.ArrayOf()
        let bid = new Bid(
            slot.Epoch, slot.Bucket, slot.Number, basis, numbers.Item1, busy, items)
        {
            FreeMemoryBytes = basis % 3 == 0 ? null : busy[0],
            FreeGpus = basis % 2 == 0 ? null : numbers.Item2,
        }
        from waited in Nouns.Ints
        select (PeerMessage)new PeerMessage.BidSubmitted(bid, waited % 2 == 0);

    private static Gen<PeerMessage> Proposal =>
        from slot in Nouns.Slots
        from ballot in Nouns.Ints
        from basis in Nouns.Sequences
        from batch in Nouns.Batches
        from vote in Nouns.Votes
        from justification in Nouns.BallotChanges.ArrayOf()
        select (PeerMessage)new PeerMessage.Proposal(slot, ballot, basis, batch, vote, justification);

    private static Gen<PeerMessage> VoteCast =>
        from vote in Nouns.Votes
        from proposed in Nouns.Signatures
        select (PeerMessage)new PeerMessage.VoteCast(vote, proposed);

    private static Gen<PeerMessage> PreparesCollected =>
        from all in Nouns.Certificates
        let prepares = all.Commits.Select(vote => vote with { Phase = VotePhase.Prepare }).ToArray()
        select (PeerMessage)new PeerMessage.PreparesCollected(all.Slot, all.Ballot, all.Batch, prepares);

    private static Gen<PeerMessage> BallotChanged =>
        from change in Nouns.BallotChanges
        from locked in Gen.OneOf(Nouns.Batches.Select(batch => (Batch?)batch), Gen.Constant<Batch?>(null))
        select (PeerMessage)new PeerMessage.BallotChanged(change, locked);

    private static Gen<PeerMessage> CutProposed =>
        from vote in Nouns.Cuts
        select (PeerMessage)new PeerMessage.ViewProposed(vote);

    private static Gen<PeerMessage> LatenciesTold =>
        from epoch in Nouns.Longs
        from latencies in Nouns.Ints.ArrayOf()
        select (PeerMessage)new PeerMessage.LatencyReport(
            epoch, [.. Enumerable.Range(0, latencies.Length)], latencies);

    private static Gen<PeerMessage> RingsProposed =>
        Nouns.RingProposals.Select(rings => (PeerMessage)new PeerMessage.RingsProposed(rings));

    private static Gen<PeerMessage> RingsVoted =>
        Nouns.RingVotes.Select(vote => (PeerMessage)new PeerMessage.RingsVoted(vote));

    private static Gen<PeerMessage> Passed =>
        from origin in Nouns.Keys
        from number in Nouns.Longs
        from epoch in Nouns.Longs
        from generation in Gen.Choose(-1, 3)
        from word in Needed
        select (PeerMessage)new PeerMessage.Gossiped(
            origin, number, epoch, generation, (PeerMessage.DataQuery)word);

    private static Gen<PeerMessage> Needed =>
        from number in Nouns.Longs
        from digest in Nouns.Digests
        from at in Gen.Elements("b://x/y z", "tag:gpu:///abs/z", "Alias://ä/x:/y", "b://")
        from named in Gen.Choose(1, 3)
        from size in Nouns.Longs
        let need = new DataRequest(
            number, (named & 1) != 0 ? digest : null, (named & 2) != 0 ? (DataRef.At)DataRef.Parse(at) : null, size)
        {
            IsSizeOnly = size % 2 == 0,
        }
        select (PeerMessage)new PeerMessage.DataQuery(need);

    private static Gen<PeerMessage> Offered =>
        from number in Nouns.Longs
        from offer in Gen.OneOf(Offers.Select(offer => (DataOffer?)offer), Gen.Constant<DataOffer?>(null))
        select (PeerMessage)new PeerMessage.DataReply(number, offer);

    internal static Gen<DataOffer> Offers =>
        from holder in Nouns.Agents
        from endpoint in Nouns.Texts
        from size in Nouns.Longs
        from digest in Nouns.Digests
        from active in Nouns.Ints
        from executable in Gen.Elements(false, true)
        select new DataOffer(holder, endpoint, size, digest, active) { Executable = executable };

    private static Gen<BidItem> Items =>
        from activity in Nouns.Activities
        from attempt in Nouns.Attempts
        from move in Nouns.Longs
        from run in Nouns.Longs
        from ship in Nouns.Longs
        select new BidItem(activity, attempt, move, run, ship);
}
