namespace Swarm.Core.State.Ledger;

/// <summary>
/// The events of a block, from protocol 10. Its hooks name its join, which starts last and is skipped by any failure.
/// </summary>
internal static class BlockHooks
{
    /// <summary>Whether an activity is the join of a block.</summary>
    internal static bool IsJoin(ActivitySpec spec) => spec is { Plugin: Expansion.Plugin, Expansion: null };

    /// <summary>The join of the block that an activity is the first generator of; -1 if it is none.</summary>
    internal static int JoinStartedBy(CampaignGraph graph, int index) =>
        graph.Activities[index] is { Expansion.Join: var name } spec && spec.Name == Expansion.GeneratorOf(name)
        && graph.TryFind(name, out int join) ? join : -1;

    /// <summary>Whether all activities of a block have ended.</summary>
    internal static bool HasEnded(CampaignRecord campaign, int join) =>
        UnfinishedIn(campaign, join).All(index => campaign.Activities[index].State.IsFinal());

    /// <summary>Whether an activity of a block has failed.</summary>
    internal static bool HasFailed(CampaignRecord campaign, int join) =>
        UnfinishedIn(campaign, join).Any(index => campaign.Activities[index].State == ActivityState.Failed);

    // A join waits for all activities of its block, whose names begin with its own. The last tend to end last.
    private static IEnumerable<int> UnfinishedIn(CampaignRecord campaign, int block)
    {
        CampaignGraph graph = campaign.Graph;
        string prefix = $"{graph.Activities[block].Name}.";
        HashSet<int> seen = [block];
        Stack<int> joins = new([block]);
        while (joins.TryPop(out int join))
        {
            for (int i = graph.Parents(join).Length - 1; i >= 0; i--)
            {
                int index = graph.Parents(join)[i];
                if (campaign.Activities[index].State != ActivityState.Completed
                    && graph.Activities[index].Name.StartsWith(prefix, StringComparison.Ordinal) && seen.Add(index))
                {
                    yield return index;
                    if (IsJoin(graph.Activities[index]))
                    {
                        joins.Push(index);
                    }
                }
            }
        }
    }
}
