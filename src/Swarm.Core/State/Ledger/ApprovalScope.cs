namespace Swarm.Core.State.Ledger;

/// <summary>
/// What an approval stands for, from protocol 10: the activities that wait for it, and in a block all that it is
/// connected with for the same item. In an open campaign it also stands for all earlier steps, since its program may
/// have awaited them. It has no command of its own, so its fingerprint shows none of that.
/// </summary>
/// <remarks>Replay depends on it: a change to what it compares is a new replicated rule.</remarks>
internal static class ApprovalScope
{
    /// <summary>Why an approval of an earlier campaign does not count in this one; null if it does.</summary>
    internal static string? ChangeSince(CampaignRecord earlier, CampaignRecord campaign, int approval, int protocol)
    {
        if (FindNewBefore(earlier, campaign, approval, protocol) is { } step)
        {
            return $"it comes after '{Printable.Of(step)}', which changed or ran again";
        }

        CampaignGraph graph = campaign.Graph;
        string? generator = graph.Activities[approval].GeneratedBy;
        HashSet<int> seen = [approval];
        Stack<int> open = new(Siblings(graph.Children(approval)));

        // Without an activity that shows the item, or with one whose body is gone, only the same list will do.
        bool needsSameItems = open.Count == 0;
        while (open.TryPop(out int index))
        {
            if (!seen.Add(index))
            {
                continue;
            }

            ActivitySpec spec = graph.Activities[index];
            if (!BlockHooks.IsJoin(spec) && HasChanged(earlier, campaign, spec.Name, protocol))
            {
                return $"it releases '{Printable.Of(spec.Name)}', which changed";
            }

            // The outputs of an unfinished producer are unknown, so its definition stands in for them.
            needsSameItems |= spec.Expansion is not null;
            IEnumerable<int> sources =
                BlockHooks.IsJoin(spec) ? graph.Parents(index).ToArray() : campaign.ProducersOf(index);
            foreach (int next in sources.Where(one => campaign.Activities[one].State != ActivityState.Completed)
                .Concat(generator is null ? [] : Siblings(graph.Children(index))))
            {
                open.Push(next);
            }
        }

        return generator is not null && needsSameItems && HasChanged(earlier, campaign, generator, protocol)
            ? "the items of its block changed" : null;

        int[] Siblings(ReadOnlySpan<int> children) =>
            [.. children.ToArray().Where(child => graph.Activities[child].GeneratedBy == generator)];
    }

    private static string? FindNewBefore(CampaignRecord earlier, CampaignRecord campaign, int approval, int protocol) =>
        campaign.Graph.Activities.Take(campaign.Program is null ? 0 : approval).Where((step, index) =>
            step is { Steers: null, Hook: null, Plugin: not Expansion.Plugin } && !campaign.IsReused(index)
            && (campaign.Activities[index].State == ActivityState.Completed
                || HasChanged(earlier, campaign, step.Name, protocol))).FirstOrDefault()?.Name;

    private static bool HasChanged(CampaignRecord earlier, CampaignRecord campaign, string name, int protocol) =>
        !earlier.Graph.TryFind(name, out int old) || !campaign.Graph.TryFind(name, out int index)
        || new Fingerprint(campaign, index, protocol).DiffersFrom(new Fingerprint(earlier, old, protocol));
}
