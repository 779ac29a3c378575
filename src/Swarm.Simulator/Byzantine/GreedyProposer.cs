using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Proposes to assign every ready activity that it can run to itself, and no other activity.</summary>
/// <param name="delayMicros">How long it holds back each proposal, so that more work is ready.</param>
/// <param name="hidesName">Whether it leaves its name out of the batch, so that nothing is charged to it.</param>
internal sealed class GreedyProposer(long delayMicros, bool hidesName) : IByzantineBehaviour
{
    /// <inheritdoc/>
    public long ProposalDelayMicros => delayMicros;

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message) => [message];

    /// <inheritdoc/>
    public Batch Alter(SimProcess proposer, Slot slot, Batch batch) =>
        new([.. TakeAll(proposer, slot).Take(Batch.MaxItems)]) { Proposer = hidesName ? default : batch.Proposer };

    /// <summary>Assigns a bucket's ready activities to the proposer.</summary>
    internal static IEnumerable<BatchItem> TakeAll(SimProcess proposer, Slot slot)
    {
        CoreQueries queries = proposer.Core.Queries;
        return
            from campaign in queries.Campaigns.Select(id => queries.Find(id)!)
            where !campaign.State.IsFinal()
            from index in Enumerable.Range(0, campaign.Graph.Activities.Count)
            let activity = new ActivityId(campaign.Graph.Id, index)
            where campaign.Activity(index).State == ActivityState.Queued
                && RendezvousHash.Bucket(activity, queries.View) == slot.Bucket
                && proposer.Agent.Capabilities.CanRun(proposer.Agent.Id, campaign.Graph.Activities[index])
            select new BatchItem(activity, campaign.Activity(index).Attempt, proposer.Self);
    }
}
