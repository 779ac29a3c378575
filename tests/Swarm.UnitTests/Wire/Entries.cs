using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Model;
using Swarm.UnitTests.Protocol;

namespace Swarm.UnitTests.Wire;

/// <summary>Generators of every case of an entry of the log, save submissions, which have bytes of their own.</summary>
internal static class Entries
{
    internal static Gen<PoolEvent> All { get; } =
        Gen.OneOf(
            Founded, Joining, Leaving, Installed, Claimed, Present, Barred, Evicted, Cleared, Trusted,
            Rings, Canceled, Retried, Assigned, Running, Finished, Activated, ActivitiesCanceled);

    private static Gen<int> Protocols => Gen.Elements(ProtocolVersion.Oldest, ProtocolVersion.Latest, int.MaxValue);

    private static Gen<PoolEvent> Activated =>
        Protocols.Select(protocol => (PoolEvent)new PoolEvent.ProtocolActivated(protocol));

    private static Gen<PoolEvent> Founded =>
        from nonce in Nouns.Digests
        from endpoint in Nouns.Texts
        from offered in Nouns.Offers
        from key in Nouns.PublicKeys
        from rules in Nouns.Rules
        from trust in Nouns.Texts
        from protocol in Protocols
        select (PoolEvent)new PoolEvent.Founded(nonce, rules, key, endpoint, offered)
        {
            Trust = trust,
            Protocol = protocol,
        };

    private static Gen<PoolEvent> Joining =>
        from nonce in Nouns.Digests
        from endpoint in Nouns.Texts
        from offered in Nouns.Offers.Resize(8).Where(one => MembershipCodec.Write(one).CalculateSize() < 200_000)
        from key in Nouns.PublicKeys
        from before in Nouns.Sequences
        from protocol in Protocols
        select (PoolEvent)new PoolEvent.Joining(nonce, key, endpoint, offered)
        {
            Before = new Incarnation(before),
            Protocol = protocol,
        };

    private static Gen<PoolEvent> Leaving =>
        Nouns.Sequences.Select(sequence => (PoolEvent)new PoolEvent.Leaving(new Incarnation(sequence)));

    private static Gen<PoolEvent> Installed =>
        from view in Nouns.Views
        from evidence in Nouns.Cuts.ArrayOf()
        from claim in Nouns.Sequences
        select (PoolEvent)new PoolEvent.ViewInstalled(view, evidence, claim);

    private static Gen<PoolEvent> Rings =>
        from rings in Nouns.RingProposals
        from evidence in Nouns.RingVotes.ArrayOf()
        select (PoolEvent)new PoolEvent.RingsInstalled(rings, evidence);

    private static Gen<PoolEvent> Claimed =>
        from epoch in Nouns.Longs
        from absent in Nouns.Agents.ArrayOf()
        select (PoolEvent)new PoolEvent.LossClaimed(epoch, absent);

    private static Gen<PoolEvent> Present =>
        Nouns.Sequences.Select(claim => (PoolEvent)new PoolEvent.Present(claim));

    private static Gen<PoolEvent> Barred =>
        from first in Nouns.Votes
        from second in Nouns.Votes
        select (PoolEvent)new PoolEvent.MemberBarred(new Contradiction(first, second));

    private static Gen<PoolEvent> Evicted =>
        from agent in Nouns.Agents
        from reason in Nouns.Texts
        select (PoolEvent)new PoolEvent.MemberEvicted(agent, reason);

    private static Gen<PoolEvent> Cleared =>
        Nouns.Agents.Select(agent => (PoolEvent)new PoolEvent.MemberCleared(agent));

    private static Gen<PoolEvent> Trusted =>
        Nouns.Texts.Select(list => (PoolEvent)new PoolEvent.Trusted(list));

    private static Gen<PoolEvent> Canceled =>
        from campaign in Nouns.Campaigns
        from reason in Nouns.Texts
        select (PoolEvent)new PoolEvent.CampaignCanceled(campaign, reason);

    private static Gen<PoolEvent> ActivitiesCanceled =>
        from campaign in Nouns.Campaigns
        from activities in Nouns.Ints.ArrayOf()
        from reason in Nouns.Texts
        select (PoolEvent)new PoolEvent.ActivitiesCanceled(campaign, activities, reason);

    private static Gen<SavedCheckpoint?> Checkpoints =>
        from digest in Nouns.Digests
        from checkpoint in Gen.Elements(
            null, new SavedCheckpoint(OutputManifest.Of([new OutputFile("state", 1, digest, false)]), digest))
        select checkpoint;

    private static Gen<Provenance?> Provenances =>
        from digest in Nouns.Digests
        from provenance in Gen.Elements(null, new Provenance([digest], null), new Provenance([], digest))
        select provenance;

    private static Gen<PoolEvent> Retried =>
        from campaign in Nouns.Campaigns
        from activities in Nouns.Ints.ArrayOf()
        select (PoolEvent)new PoolEvent.CampaignRetried(campaign, activities);

    private static Gen<PoolEvent> Assigned =>
        from batch in Nouns.Batches
        from certificate in Nouns.Certificates
        select (PoolEvent)new PoolEvent.Assigned(certificate.Slot, batch, certificate);

    private static Gen<PoolEvent> Running =>
        from author in Nouns.Keys
        from runs in Reports.ArrayOf()
        select (PoolEvent)new PoolEvent.Running(author, runs);

    private static Gen<PoolEvent> Finished =>
        from author in Nouns.Keys
        from runs in Results.ArrayOf()
        select (PoolEvent)new PoolEvent.Finished(author, runs);

    private static Gen<RunReport> Reports =>
        from activity in Nouns.Activities
        from attempt in Nouns.Attempts
        from state in Gen.Elements(ActivityState.Assigned, ActivityState.StagingIn, ActivityState.Running)
        from note in Nouns.Texts
        from checkpoint in Checkpoints
        select new RunReport(activity, attempt, state, note) { Checkpoint = checkpoint };

    private static Gen<RunResult> Results =>
        from activity in Nouns.Activities
        from attempt in Nouns.Attempts
        from outcome in Outcomes.All
        from checkpoint in Checkpoints
        from provenance in Provenances
        select new RunResult(activity, attempt, outcome) { Checkpoint = checkpoint, Provenance = provenance };
}
