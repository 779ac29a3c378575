using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>Which of a campaign's activities that start at most once have used up their start.</summary>
internal sealed class SingleStarts
{
    private readonly SortedDictionary<int, Attempt> _used = [];
    private readonly SortedSet<int> _allowed = [];

    /// <summary>Another campaign that has taken over the right to start them, by resuming; null for none.</summary>
    /// <remarks>
    /// Archived campaigns are not in memory, so a campaign cannot see the starts of those that resume it or its
    /// ancestors. Only the first campaign that resumes another therefore gets that right.
    /// </remarks>
    internal CampaignId? Rival { get; set; }

    internal bool IsEmpty => _used.Count == 0 && _allowed.Count == 0 && Rival is null;

    /// <summary>The activities that have started, here or in a resumed campaign, in order.</summary>
    internal IEnumerable<int> Used => _used.Keys;

    internal bool IsUsed(int index) => _used.ContainsKey(index);

    /// <summary>Whether this attempt is the one that may start.</summary>
    internal bool IsGranted(int index, Attempt attempt) =>
        _used.TryGetValue(index, out Attempt used) && used == attempt;

    /// <summary>Records a start, unless there was one.</summary>
    internal void Use(int index, Attempt attempt) => _used.TryAdd(index, attempt);

    /// <summary>Allows one more start, whatever has happened in this campaign or another.</summary>
    internal void Allow(int index)
    {
        _used.Remove(index);
        _allowed.Add(index);
    }

    /// <summary>Whether a person has asked for an activity's next start, by a retry or with <c>--rerun</c>.</summary>
    internal static bool IsRequested(CampaignRecord campaign, int index) => !campaign.Starts.IsUsed(index)
        && (campaign.Graph.Activities[index].IsForced || campaign.Starts._allowed.Contains(index));

    /// <summary>The resumed campaign in which an activity has used up its start; null for none.</summary>
    /// <param name="campaign">Its campaign.</param>
    /// <param name="index">Its index.</param>
    /// <param name="resumed">The campaigns that this one resumes, nearest first.</param>
    internal static CampaignId? UsedIn(CampaignRecord campaign, int index, IEnumerable<CampaignRecord> resumed)
    {
        foreach (CampaignRecord one in resumed.Prepend(campaign))
        {
            if (!one.Graph.TryFind(campaign.Graph.Activities[index].Name, out int old))
            {
                continue;
            }

            // The log has no record of the starts of an activity that was not marked then.
            if (one.Graph.Activities[old].StartsOnce ? one.Starts.IsUsed(old)
                : one.Activities[old].WasReady || one.Activities[old].Attempt != Attempt.First)
            {
                return one.Graph.Id;
            }

            if (IsRequested(one, old))
            {
                break;
            }
        }

        return null;
    }

    internal void Save(SnapshotWriter to) => to
        .AddSorted(_used, (index, attempt) => to.Add(index).Add(attempt.Number))
        .AddEach(_allowed, index => to.Add(index))
        .Add(Rival?.Text ?? "");

    internal void Load(SnapshotReader from, int activities)
    {
        from.Each(() => _used.Add(from.UpTo(activities - 1), new Attempt(from.Int32())));
        _allowed.UnionWith(from.List(() => from.UpTo(activities - 1)));
        Rival = from.Text() is { Length: > 0 } rival ? CampaignId.Parse(rival) : null;
    }
}
