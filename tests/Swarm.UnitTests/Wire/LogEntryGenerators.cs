using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.UnitTests.Protocol;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every kind of log entry except submissions, which have their own encoding.</summary>
internal static class LogEntryGenerators
{
    internal static Gen<LogEntry> All { get; } =
        Gen.OneOf(
            Founded, Joining, Leaving, Installed, Claimed, Present, Barred, Evicted, Cleared, Trusted,
            PolicyChanged, QueueAdvised, CopiesChanged, Retention, WorkersOffered,
            Rings, Canceled, Retried, Assigned, Running, Finished, Activated, ActivitiesCanceled, ReplicasRequested,
            ReplicaReported, Deleted, SnapshotRequested, SnapshotSigned, ApprovalDecided, Appended,
            TriggerAdded, TriggerUpdated, TriggerRequested, SiteEntryGenerators.All);

    private static Gen<LogEntry> Appended =>
        from graph in CampaignGenerators.Graphs.Resize(4)
        from number in Gen.Choose(1, 1000)
        from writer in ValueGenerators.Longs
        from state in Gen.Elements(
            ProgramState.Running, ProgramState.Absent, ProgramState.Completed, ProgramState.Failed)
        let append = new CampaignAppend(graph.Id, number, writer)
        {
            Activities = graph.Activities,
            Files = graph.Files,
            Canceled = ["unwanted"],
            Handled = ["seen", "too"],
            State = state,
            Message = "why",
        }
        select (LogEntry)(AppendEntryCodec.Read(Swarm.Protocol.AppendCodec.Encode(append)) with
        {
            Append = append,
            Attempt = number % 2 == 0 ? new Attempt(number) : null,
        });

    private static Gen<LogEntry> PolicyChanged =>
        from objectives in ValueGenerators.Texts
        from adviser in ValueGenerators.Agents
        from number in Gen.Choose(0, 5000)
        select (LogEntry)new LogEntry.PolicyChanged(new PolicySettings("llm")
        {
            Weights = new ObjectiveWeights(number, 1, 2, 3, 4),
            Objectives = objectives,
            Adviser = number % 2 == 0 ? adviser : default,
            CallsPerHour = number,
        });

    private static Gen<LogEntry> WorkersOffered =>
        ValueGenerators.WorkerOffers.Select(offer => (LogEntry)new LogEntry.WorkersOffered(new(5), offer));

    private static Gen<LogEntry> CopiesChanged =>
        ValueGenerators.Ints.Select(count => (LogEntry)new LogEntry.CopiesChanged(count));

    private static Gen<LogEntry> Retention =>
        from campaign in ValueGenerators.Campaigns
        from number in ValueGenerators.Ints
        from entry in Gen.Elements<LogEntry>(
            new LogEntry.CampaignPinned(campaign, number % 2 == 0),
            new LogEntry.RetentionChanged(new(number, number + 1L, number + 2L)),
            new LogEntry.RetentionDue())
        select entry;

    private static Gen<LogEntry> QueueAdvised =>
        from revision in ValueGenerators.Sequences
        from campaign in ValueGenerators.Campaigns
        from actions in Gen.Elements(Enum.GetValues<AdviceAction>()).ArrayOf(3)
        from hasFailed in Gen.Elements(true, false)
        select (LogEntry)(hasFailed ? new LogEntry.QueueAdvised(revision, [], "late") : new LogEntry.QueueAdvised(
            revision, [.. actions.Select((action, i) => new Advice(new ActivityId(campaign, i), action, "why"))], ""));

    private static Gen<LogEntry> Deleted =>
        ValueGenerators.Campaigns.Select(campaign => (LogEntry)new LogEntry.CampaignDeleted(campaign));

    private static Gen<LogEntry> SnapshotRequested =>
        ValueGenerators.Sequences.Select(previous => (LogEntry)new LogEntry.SnapshotRequested(previous));

    private static Gen<LogEntry> SnapshotSigned =>
        from snapshot in ValueGenerators.Sequences
        from digest in ValueGenerators.Digests
        select (LogEntry)new LogEntry.SnapshotSigned(
            snapshot, digest, new Swarm.Core.Authorisation.OwnerProof([digest.ToArray()], new byte[64]));

    private static Gen<LogEntry> ReplicasRequested =>
        ValueGenerators.Agents.ArrayOf(3).Select(agents => (LogEntry)new LogEntry.ReplicasRequested(agents));

    private static Gen<LogEntry> TriggerAdded => Gen.Choose(1, 1000).Select(
        size => (LogEntry)Triggers.TriggerSamples.Add(Triggers.TriggerSamples.Folder with { BatchSize = size }));

    private static Gen<LogEntry> TriggerUpdated =>
        from entry in TriggerAdded
        let added = (LogEntry.TriggerAdded)entry
        select (LogEntry)new LogEntry.TriggerUpdated(added.Trigger, added.Owner);

    private static Gen<LogEntry> TriggerRequested =>
        from name in ValueGenerators.Texts
        from order in Gen.Elements(Enum.GetValues<TriggerAction>())
        select (LogEntry)new LogEntry.TriggerRequested(name, order);

    private static Gen<LogEntry> ReplicaReported =>
        Gen.Choose(0, 255).Select(number => (LogEntry)new LogEntry.ReplicaReported(new[] { (byte)number }));

    private static Gen<int> Protocols => Gen.Elements(ProtocolVersion.Oldest, ProtocolVersion.Latest, int.MaxValue);

    private static Gen<LogEntry> Activated =>
        Protocols.Select(protocol => (LogEntry)new LogEntry.ProtocolActivated(protocol));

    private static Gen<LogEntry> Founded =>
        from nonce in ValueGenerators.Digests
        from endpoint in ValueGenerators.Texts
        from offered in ValueGenerators.Offers
        from key in ValueGenerators.PublicKeys
        from rules in ValueGenerators.Rules
        from trust in ValueGenerators.Texts
        from protocol in Protocols
        select (LogEntry)new LogEntry.Founded(nonce, rules, key, endpoint, offered)
        {
            Trust = trust,
            Protocol = protocol,
        };

    private static Gen<LogEntry> Joining =>
        from nonce in ValueGenerators.Digests
        from endpoint in ValueGenerators.Texts
        from offered in ValueGenerators.Offers.Resize(8)
            .Where(one => MembershipCodec.Write(one).CalculateSize() < 200_000)
        from key in ValueGenerators.PublicKeys
        from before in ValueGenerators.Sequences
        from protocol in Protocols
        select (LogEntry)new LogEntry.Joining(nonce, key, endpoint, offered)
        {
            Previous = new Incarnation(before),
            Protocol = protocol,
        };

    private static Gen<LogEntry> Leaving =>
        ValueGenerators.Sequences.Select(sequence => (LogEntry)new LogEntry.Leaving(new Incarnation(sequence)));

    private static Gen<LogEntry> Installed =>
        from view in ValueGenerators.Views
        from evidence in ValueGenerators.ViewVotes.ArrayOf()
        from claim in ValueGenerators.Sequences
        select (LogEntry)new LogEntry.ViewInstalled(view, evidence, claim);

    private static Gen<LogEntry> Rings =>
        from rings in ValueGenerators.RingProposals
        from evidence in ValueGenerators.RingVotes.ArrayOf()
        select (LogEntry)new LogEntry.RingsInstalled(rings, evidence);

    private static Gen<LogEntry> Claimed =>
        from epoch in ValueGenerators.Longs
        from absent in ValueGenerators.Agents.ArrayOf()
        select (LogEntry)new LogEntry.LossClaimed(epoch, absent);

    private static Gen<LogEntry> Present =>
        ValueGenerators.Sequences.Select(claim => (LogEntry)new LogEntry.LossRefuted(claim));

    private static Gen<LogEntry> Barred =>
        from first in ValueGenerators.Votes
        from second in ValueGenerators.Votes
        select (LogEntry)new LogEntry.MemberBanned(new EquivocationProof(first, second));

    private static Gen<LogEntry> Evicted =>
        from agent in ValueGenerators.Agents
        from reason in ValueGenerators.Texts
        select (LogEntry)new LogEntry.MemberEvicted(agent, reason);

    private static Gen<LogEntry> Cleared =>
        ValueGenerators.Agents.Select(agent => (LogEntry)new LogEntry.MemberCleared(agent));

    private static Gen<LogEntry> Trusted =>
        ValueGenerators.Texts.Select(list => (LogEntry)new LogEntry.TrustListUpdated(list));

    private static Gen<LogEntry> Canceled =>
        from campaign in ValueGenerators.Campaigns
        from reason in ValueGenerators.Texts
        select (LogEntry)new LogEntry.CampaignCanceled(campaign, reason);

    private static Gen<LogEntry> ActivitiesCanceled =>
        from campaign in ValueGenerators.Campaigns
        from activities in ValueGenerators.Ints.ArrayOf()
        from reason in ValueGenerators.Texts
        select (LogEntry)new LogEntry.ActivitiesCanceled(campaign, activities, reason);

    private static Gen<LogEntry> ApprovalDecided =>
        from campaign in ValueGenerators.Campaigns
        from activity in ValueGenerators.Texts
        from isApproved in Gen.Elements(true, false)
        from reason in ValueGenerators.Texts
        select (LogEntry)new LogEntry.ApprovalDecided(campaign, activity, isApproved, reason);

    private static Gen<SavedCheckpoint?> Checkpoints =>
        from digest in ValueGenerators.Digests
        from checkpoint in Gen.Elements(
            null, new SavedCheckpoint(OutputManifest.Of([new OutputFile("state", 1, digest, false)]), digest))
        select checkpoint;

    private static Gen<Provenance?> Provenances =>
        from digest in ValueGenerators.Digests
        from provenance in Gen.Elements(null, new Provenance([digest], null), new Provenance([], digest))
        select provenance;

    private static Gen<LogEntry> Retried =>
        from campaign in ValueGenerators.Campaigns
        from activities in ValueGenerators.Ints.ArrayOf()
        from lost in ValueGenerators.Ints.ArrayOf()
        select (LogEntry)new LogEntry.CampaignRetried(campaign, activities)
        {
            Lost = [.. lost.Select(index => new LostOutput(index, Attempt.First.Next, IsDenied: false))],
        };

    private static Gen<LogEntry> Assigned =>
        from batch in ValueGenerators.Batches
        from certificate in ValueGenerators.Certificates
        select (LogEntry)new LogEntry.Assigned(certificate.Slot, batch, certificate);

    private static Gen<LogEntry> Running =>
        from author in ValueGenerators.Keys
        from runs in Reports.ArrayOf()
        select (LogEntry)new LogEntry.Running(author, runs);

    private static Gen<LogEntry> Finished =>
        from author in ValueGenerators.Keys
        from runs in Results.ArrayOf()
        select (LogEntry)new LogEntry.Finished(author, runs);

    private static Gen<RunReport> Reports =>
        from activity in ValueGenerators.Activities
        from attempt in ValueGenerators.Attempts
        from state in Gen.Elements(ActivityState.Assigned, ActivityState.StagingIn, ActivityState.Running)
        from note in ValueGenerators.Texts
        from checkpoint in Checkpoints
        select new RunReport(activity, attempt, state, note) { Checkpoint = checkpoint };

    private static Gen<RunResult> Results =>
        from activity in ValueGenerators.Activities
        from attempt in ValueGenerators.Attempts
        from outcome in OutcomeGenerators.All
        from checkpoint in Checkpoints
        from provenance in Provenances
        select new RunResult(activity, attempt, outcome) { Checkpoint = checkpoint, Provenance = provenance };
}
