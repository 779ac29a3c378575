using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>
/// Never proposes the activities of one campaign. It waits for other work and spreads that over the members, so that
/// its batches have an effect and it stays within its share.
/// </summary>
internal sealed class StarvingProposer(CampaignId victim) : IByzantineBehaviour
{
    /// <inheritdoc/>
    public long ProposalDelayMicros => 60_000;

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message) => [message];

    /// <inheritdoc/>
    public Batch Alter(SimProcess proposer, Slot slot, Batch batch)
    {
        IReadOnlyList<Core.Views.Member> members = proposer.Core.Queries.View.Members;
        return batch with
        {
            Items =
            [
                .. GreedyProposer.TakeAll(proposer, slot).Where(item => item.Activity.Campaign != victim)
                    .Select((item, i) => item with { Winner = members[(int)((slot.Number + i) % members.Count)].Key }),
            ],
        };
    }
}
