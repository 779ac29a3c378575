using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.UnitTests.Protocol;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every kind of <see cref="AgentInput"/>.</summary>
internal static class Inputs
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
        Answered,
        Advanced,
        Ended,
        Wanted,
        Looked,
        Measured,
        Arranged,
        Nouns.Activities.Select(activity => (AgentInput)new AgentInput.OutputsHeld(activity)));

    private static Gen<AgentInput> Peer =>
        from key in Nouns.Keys
        from message in Messages.All
        select (AgentInput)new AgentInput.Peer(key, message);

    private static Gen<AgentInput> Signed =>
        from signature in Nouns.Signatures
        from draft in Messages.Signed
        let signed = new AgentInput.Signed(draft, signature)
        select (AgentInput)(signed with { Draft = signed.Message });

    private static Gen<AgentInput> Entry =>
        from sequence in Nouns.Sequences
        from author in Nouns.Agents
        from micros in Nouns.Longs
        from entry in Gen.OneOf(Entries.All, Submitted)
        select (AgentInput)new AgentInput.LogEntryRead(sequence, author, micros, entry);

    private static Gen<LogEntry> Submitted =>
        from graph in Campaigns.Graphs
        from body in Nouns.Digests
        from doubt in Gen.Elements(null, "it was revoked")
        select (LogEntry)new LogEntry.CampaignSubmitted(graph, body)
        {
            Owner = new CampaignOwner("ann", ["lab"]) { VerificationError = doubt },
        };

    private static Gen<AgentInput> Answered =>
        from number in Nouns.Longs
        from text in Nouns.Texts
        from sequence in Nouns.Sequences
        from outcome in Gen.Elements<AppendOutcome>(
            new AppendOutcome.Stored(sequence),
            new AppendOutcome.Refused(ErrorCode.PoolFull, text),
            new AppendOutcome.Unknown(text))
        select (AgentInput)new AgentInput.AppendCompleted(number, outcome);

    private static Gen<AgentInput> Advanced =>
        from activity in Nouns.Activities
        from attempt in Nouns.Attempts
        from state in Gen.Elements(ActivityState.StagingIn, ActivityState.Running)
        from note in Nouns.Texts
        select (AgentInput)new AgentInput.RunAdvanced(new RunReport(activity, attempt, state, note));

    private static Gen<AgentInput> Ended =>
        from activity in Nouns.Activities
        from attempt in Nouns.Attempts
        from outcome in Outcomes.All
        select (AgentInput)new AgentInput.RunEnded(new RunResult(activity, attempt, outcome));

    private static Gen<AgentInput> Arranged =>
        from proposer in Nouns.Keys
        from rings in Nouns.RingProposals
        from numbers in Nouns.Ints.Two()
        from problem in Nouns.Texts
        from doubted in Nouns.Ints.ArrayOf()
        select (AgentInput)new AgentInput.RingsComputed(
            new RingTaskResult(proposer, rings, numbers.Item1, numbers.Item2, problem, doubted));

    private static Gen<AgentInput> Wanted =>
        from number in Nouns.Longs
        from digest in Nouns.Digests
        from size in Nouns.Longs
        from made in Gen.OneOf(Nouns.Activities.Select(one => (ActivityId?)one), Gen.Constant<ActivityId?>(null))
        select (AgentInput)new AgentInput.DataRequested(
            new DataRequest(number, digest, null, size) { Producer = made });

    private static Gen<AgentInput> Looked =>
        from asker in Nouns.Keys
        from number in Nouns.Longs
        from offer in Messages.Offers.OrNull()
        select (AgentInput)new AgentInput.DataLookupCompleted(asker, number, offer);

    private static Gen<AgentInput> Measured =>
        from holder in Nouns.Agents
        from bytes in Nouns.Longs
        from micros in Nouns.Longs
        select (AgentInput)new AgentInput.TransferMeasured(holder, bytes, micros);
}
