namespace Swarm.Core.State.Ledger;

/// <summary>
/// Ready activities, grouped by campaign and by concurrency limits, so that a scan can interleave campaigns and skip
/// all activities behind a full limit in one step.
/// </summary>
internal sealed class ReadyQueue
{
    private readonly Dictionary<(CampaignId Campaign, string Limits), Group> _groups = [];
    private CampaignOrder? _order;

    /// <summary>The number of activities.</summary>
    internal int Count { get; private set; }

    /// <summary>How many of them have inputs or children.</summary>
    internal int CountWithData { get; private set; }

    /// <summary>The groups, in no particular order. None is empty.</summary>
    internal Dictionary<(CampaignId Campaign, string Limits), Group>.ValueCollection Groups => _groups.Values;

    /// <summary>The order of its campaigns, which is kept from its first use until the queue is empty.</summary>
    internal CampaignOrder Order => _order ??= new CampaignOrder(Groups);

    /// <summary>Adds an activity; false if it was there.</summary>
    internal bool Add(CampaignRecord campaign, ReadyActivity ready)
    {
        (CampaignId, string) key = KeyOf(campaign, ready.Index);
        if (!_groups.TryGetValue(key, out Group? group))
        {
            _groups[key] = group = new Group(campaign, ready.Index);
        }

        bool isNew = group.Rows.Add(ready);
        Count += isNew ? 1 : 0;
        CountWithData += isNew && HasData(campaign.Graph, ready.Index) ? 1 : 0;
        _order?.OnChanged(group);
        return isNew;
    }

    /// <summary>Removes an activity; false if it was not there.</summary>
    internal bool Remove(CampaignRecord campaign, ReadyActivity ready)
    {
        (CampaignId, string) key = KeyOf(campaign, ready.Index);
        if (!_groups.TryGetValue(key, out Group? group) || !group.Rows.Remove(ready))
        {
            return false;
        }

        CountWithData -= HasData(campaign.Graph, ready.Index) ? 1 : 0;
        if (--Count == 0)
        {
            // Enumerating a dictionary costs as much as its largest size until it is cleared.
            _groups.Clear();
            _order = null;
        }
        else if (group.Rows.Count == 0)
        {
            _groups.Remove(key);
        }

        _order?.OnChanged(group);
        return true;
    }

    /// <summary>Whether an activity is there, at this place of the order.</summary>
    internal bool Contains(CampaignRecord campaign, ReadyActivity ready) =>
        _groups.TryGetValue(KeyOf(campaign, ready.Index), out Group? group) && group.Rows.Contains(ready);

    // It is constant while the activity is ready: an expansion adds children only to activities that have some.
    // The children of a later append do not count, because they may come while it is in the queue.
    private static bool HasData(CampaignGraph graph, int index) => graph.Activities[index].Inputs.Count > 0
        || (graph.Children(index) is [var first, ..]
            && graph.Activities[first].Append == graph.Activities[index].Append);

    private static (CampaignId Campaign, string Limits) KeyOf(CampaignRecord campaign, int index)
    {
        IReadOnlyList<ConcurrencyLimit> limits = campaign.Graph.Activities[index].Limits;
        return (campaign.Graph.Id, limits.Count == 0 ? ""
            : string.Concat(limits.Select(limit => $"{limit.Max}\n{limit.Name}\n")));
    }

    /// <summary>The ready activities of one campaign that have the same limits.</summary>
    /// <param name="Campaign">The campaign.</param>
    /// <param name="Sample">The index of any activity with these limits.</param>
    internal sealed record Group(CampaignRecord Campaign, int Sample)
    {
        /// <summary>The activities, in order.</summary>
        internal SortedReadyList Rows { get; } = new();
    }
}
