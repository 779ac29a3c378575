using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Messages;
using Swarm.Model;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every kind of peer message.</summary>
internal static class PeerMessageGenerators
{
    internal static Gen<PeerMessage> All { get; } =
        Gen.OneOf(
            Heartbeat, Suspected, BidSubmitted, Proposal, VoteCast, PreparesCollected, BallotChanged, ViewProposed,
            DataQuery, DataReply, LatencyReport, RingsProposed, RingsVoted, Gossiped, MembershipNews);

    /// <summary>The messages that carry their sender's signature.</summary>
    internal static Gen<PeerMessage> Signed =>
        Gen.OneOf(Proposal, VoteCast, BallotChanged, ViewProposed, RingsVoted, MembershipNews);

    private static Gen<PeerMessage> Heartbeat =>
        from number in ValueGenerators.Longs
        from applied in ValueGenerators.Sequences
        from echo in ValueGenerators.Longs
        select (PeerMessage)new PeerMessage.Heartbeat(number, applied, echo);

    private static Gen<PeerMessage> Suspected =>
        from epoch in ValueGenerators.Longs
        from silent in ValueGenerators.Agents.ArrayOf()
        select (PeerMessage)new PeerMessage.Suspected(epoch, silent) { Replaces = epoch / 2 };

    private static Gen<PeerMessage> MembershipNews =>
        from epoch in ValueGenerators.Longs
        from observer in ValueGenerators.Keys
        from silent in ValueGenerators.Agents.ArrayOf()
        from signature in ValueGenerators.Signatures
        from votes in ValueGenerators.ViewVotes.ArrayOf()
        let report = new SignedSuspicion(observer, epoch / 2, silent, signature)
        select (PeerMessage)new PeerMessage.MembershipNews(epoch, [report], votes);

    private static Gen<PeerMessage> BidSubmitted =>
        from slot in ValueGenerators.Slots
        from basis in ValueGenerators.Sequences
        from numbers in ValueGenerators.Ints.Three()
        from busy in ValueGenerators.Longs.ArrayOf(3)
        from items in Items.ArrayOf()
        let bid = new Bid(
            slot.Epoch, slot.Bucket, slot.Number, basis, numbers.Item1, busy, items)
        {
            FreeMemoryBytes = basis % 3 == 0 ? null : busy[0],
            FreeGpus = basis % 2 == 0 ? null : numbers.Item2,
        }
        from waited in ValueGenerators.Ints
        select (PeerMessage)new PeerMessage.BidSubmitted(bid, waited % 2 == 0);

    private static Gen<PeerMessage> Proposal =>
        from slot in ValueGenerators.Slots
        from ballot in ValueGenerators.Ints
        from basis in ValueGenerators.Sequences
        from batch in ValueGenerators.Batches
        from vote in ValueGenerators.Votes
        from justification in ValueGenerators.BallotChanges.ArrayOf()
        select (PeerMessage)new PeerMessage.Proposal(slot, ballot, basis, batch, vote, justification);

    private static Gen<PeerMessage> VoteCast =>
        from vote in ValueGenerators.Votes
        from proposed in ValueGenerators.Signatures
        select (PeerMessage)new PeerMessage.VoteCast(vote, proposed);

    private static Gen<PeerMessage> PreparesCollected =>
        from all in ValueGenerators.Certificates
        let prepares = all.Commits.Select(vote => vote with { Phase = VotePhase.Prepare }).ToArray()
        select (PeerMessage)new PeerMessage.PreparesCollected(all.Slot, all.Ballot, all.Batch, prepares);

    private static Gen<PeerMessage> BallotChanged =>
        from change in ValueGenerators.BallotChanges
        from locked in Gen.OneOf(ValueGenerators.Batches.Select(batch => (Batch?)batch), Gen.Constant<Batch?>(null))
        select (PeerMessage)new PeerMessage.BallotChanged(change, locked);

    private static Gen<PeerMessage> ViewProposed =>
        from vote in ValueGenerators.ViewVotes
        select (PeerMessage)new PeerMessage.ViewProposed(vote);

    private static Gen<PeerMessage> LatencyReport =>
        from epoch in ValueGenerators.Longs
        from latencies in ValueGenerators.Ints.ArrayOf()
        select (PeerMessage)new PeerMessage.LatencyReport(
            epoch, [.. Enumerable.Range(0, latencies.Length)], latencies);

    private static Gen<PeerMessage> RingsProposed =>
        ValueGenerators.RingProposals.Select(rings => (PeerMessage)new PeerMessage.RingsProposed(rings));

    private static Gen<PeerMessage> RingsVoted =>
        ValueGenerators.RingVotes.Select(vote => (PeerMessage)new PeerMessage.RingsVoted(vote));

    private static Gen<PeerMessage> Gossiped =>
        from origin in ValueGenerators.Keys
        from number in ValueGenerators.Longs
        from epoch in ValueGenerators.Longs
        from generation in Gen.Choose(-1, 3)
        from query in DataQuery
        select (PeerMessage)new PeerMessage.Gossiped(
            origin, number, epoch, generation, (PeerMessage.DataQuery)query);

    private static Gen<PeerMessage> DataQuery =>
        from number in ValueGenerators.Longs
        from digest in ValueGenerators.Digests
        from at in Gen.Elements("b://x/y z", "tag:gpu:///abs/z", "Alias://ä/x:/y", "b://")
        from named in Gen.Choose(1, 3)
        from size in ValueGenerators.Longs
        let need = new DataRequest(
            number, (named & 1) != 0 ? digest : null, (named & 2) != 0 ? (DataRef.At)DataRef.Parse(at) : null, size)
        {
            IsSizeOnly = size % 2 == 0,
            WaitId = size % 3,
        }
        select (PeerMessage)new PeerMessage.DataQuery(need);

    private static Gen<PeerMessage> DataReply =>
        from number in ValueGenerators.Longs
        from offer in Gen.OneOf(Offers.Select(offer => (DataOffer?)offer), Gen.Constant<DataOffer?>(null))
        select (PeerMessage)new PeerMessage.DataReply(number, offer);

    internal static Gen<DataOffer> Offers =>
        from holder in ValueGenerators.Agents
        from endpoint in ValueGenerators.Texts
        from size in ValueGenerators.Longs
        from digest in ValueGenerators.Digests
        from active in ValueGenerators.Ints
        from executable in Gen.Elements(false, true)
        select new DataOffer(holder, endpoint, size, digest, active) { Executable = executable };

    private static Gen<BidItem> Items =>
        from activity in ValueGenerators.Activities
        from attempt in ValueGenerators.Attempts
        from move in ValueGenerators.Longs
        from run in ValueGenerators.Longs
        from ship in ValueGenerators.Longs
        select new BidItem(activity, attempt, move, run, ship);
}
