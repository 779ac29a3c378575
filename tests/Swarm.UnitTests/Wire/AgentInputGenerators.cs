using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.UnitTests.Protocol;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every kind of <see cref="AgentInput"/>.</summary>
internal static class AgentInputGenerators
{
    internal static Gen<AgentInput> All { get; } = Gen.OneOf(
        Gen.Elements<AgentInput>(
            AgentInput.Tick.Instance,
            AgentInput.Idle.Instance,
            new AgentInput.CaughtUp(),
            new AgentInput.Operator(OperatorCommand.Drain),
            new AgentInput.Operator(OperatorCommand.Resume),
            new AgentInput.Operator(OperatorCommand.Leave)),
        Peer,
        Signed,
        Entry,
        EntryWithArchived,
        Loaded,
        AppendCompleted,
        Advanced,
        Ended,
        DataRequested,
        LookupCompleted,
        Measured,
        RingsComputed,
        from peer in ValueGenerators.Agents
        from via in ValueGenerators.Agents.ArrayOf()
        select (AgentInput)new AgentInput.PathChanged(peer, via.Length % 3 == 2 ? null : via),
        ValueGenerators.Ints.Select(n => (AgentInput)new AgentInput.PolicyAnswered([n / 3.0, double.NaN], n - 1)),
        ValueGenerators.WorkerOffers.Select(offer => (AgentInput)new AgentInput.WorkersConfigured(offer)),
        ValueGenerators.WorkerOffers.Select(offer => (AgentInput)new AgentInput.WorkerJoined("w", offer.Shapes[0], 9)),
        ValueGenerators.Texts.Select(name => (AgentInput)new AgentInput.WorkerLeft(name)),
        ValueGenerators.Activities.Select(activity => (AgentInput)new AgentInput.RunStoring(activity, new(2))),
        ValueGenerators.Activities.Select(activity => (AgentInput)new AgentInput.RunParked(activity, new(3))),
        from activity in ValueGenerators.Activities
        from offer in ValueGenerators.WorkerOffers
        select (AgentInput)new AgentInput.WorkerRunFound(activity, new(4), "w", offer.Shapes[0]),
        ValueGenerators.Activities.Select(activity => (AgentInput)new AgentInput.OutputsHeld(activity)));

    private static Gen<AgentInput> Peer =>
        from key in ValueGenerators.Keys
        from message in PeerMessageGenerators.All
        select (AgentInput)new AgentInput.Peer(key, message);

    private static Gen<AgentInput> Signed =>
        from signature in ValueGenerators.Signatures
        from draft in PeerMessageGenerators.Signed
        let signed = new AgentInput.Signed(draft, signature)
        select (AgentInput)(signed with { Draft = signed.Message });

    private static Gen<AgentInput> Entry =>
        from sequence in ValueGenerators.Sequences
        from author in ValueGenerators.Agents
        from micros in ValueGenerators.Longs
        from entry in Gen.OneOf(LogEntryGenerators.All, Submitted)
        select (AgentInput)new AgentInput.LogEntryRead(sequence, author, micros, entry);

    private static Gen<LogEntry> Submitted =>
        from graph in CampaignGenerators.Graphs
        from body in ValueGenerators.Digests
        from error in Gen.Elements(null, "it was revoked")
        select (LogEntry)new LogEntry.CampaignSubmitted(graph, body)
        {
            Owner = new CampaignOwner("ann", ["lab"]) { VerificationError = error },
            Bytes = Swarm.Protocol.CampaignCodec.Encode(graph),
        };

    private static Gen<CampaignImage[]> Images =>
        from submitted in Submitted
        from micros in ValueGenerators.Longs
        from state in ValueGenerators.Signatures
        select new[] { new CampaignImage((LogEntry.CampaignSubmitted)submitted, micros, state) };

    private static Gen<AgentInput> Loaded =>
        from sequence in ValueGenerators.Sequences
        from state in ValueGenerators.Signatures
        from campaigns in Images
        let page = new CatalogPage([new(campaigns[0].Id, "name", "owner", Digest.Of(state.Span), sequence, 1)])
        select (AgentInput)new AgentInput.SnapshotLoaded(new StateImage(sequence, state, campaigns, [page]));

    private static Gen<AgentInput> EntryWithArchived =>
        from entry in Entry
        from campaigns in Images
        select (AgentInput)((AgentInput.LogEntryRead)entry with { Archived = campaigns });

    private static Gen<AgentInput> AppendCompleted =>
        from number in ValueGenerators.Longs
        from text in ValueGenerators.Texts
        from sequence in ValueGenerators.Sequences
        from outcome in Gen.Elements<AppendOutcome>(
            new AppendOutcome.Stored(sequence),
            new AppendOutcome.Refused(ErrorCode.PoolFull, text),
            new AppendOutcome.Unknown(text))
        select (AgentInput)new AgentInput.AppendCompleted(number, outcome);

    private static Gen<AgentInput> Advanced =>
        from activity in ValueGenerators.Activities
        from attempt in ValueGenerators.Attempts
        from state in Gen.Elements(ActivityState.StagingIn, ActivityState.Running)
        from note in ValueGenerators.Texts
        select (AgentInput)new AgentInput.RunAdvanced(new RunReport(activity, attempt, state, note));

    private static Gen<AgentInput> Ended =>
        from activity in ValueGenerators.Activities
        from attempt in ValueGenerators.Attempts
        from outcome in OutcomeGenerators.All
        select (AgentInput)new AgentInput.RunEnded(new RunResult(activity, attempt, outcome));

    private static Gen<AgentInput> RingsComputed =>
        from proposer in ValueGenerators.Keys
        from rings in ValueGenerators.RingProposals
        from numbers in ValueGenerators.Ints.Two()
        from problem in ValueGenerators.Texts
        from outliers in ValueGenerators.Ints.ArrayOf()
        select (AgentInput)new AgentInput.RingsComputed(
            new RingTaskResult(proposer, rings, numbers.Item1, numbers.Item2, problem, outliers));

    private static Gen<AgentInput> DataRequested =>
        from number in ValueGenerators.Longs
        from digest in ValueGenerators.Digests
        from size in ValueGenerators.Longs
        from made in Gen.OneOf(
            ValueGenerators.Activities.Select(one => (ActivityId?)one), Gen.Constant<ActivityId?>(null))
        select (AgentInput)new AgentInput.DataRequested(
            new DataRequest(number, digest, null, size) { Producer = made });

    private static Gen<AgentInput> LookupCompleted =>
        from requester in ValueGenerators.Keys
        from number in ValueGenerators.Longs
        from offer in PeerMessageGenerators.Offers.OrNull()
        select (AgentInput)new AgentInput.DataLookupCompleted(requester, number, offer);

    private static Gen<AgentInput> Measured =>
        from holder in ValueGenerators.Agents
        from bytes in ValueGenerators.Longs
        from micros in ValueGenerators.Longs
        select (AgentInput)new AgentInput.TransferMeasured(holder, bytes, micros);
}
