namespace Swarm.Core.State.Ledger;

/// <summary>
/// The report deadlines of the open attempts in the log's working time, earliest first. Attempts opened by one entry
/// share a deadline, so there are few deadlines with many attempts each.
/// </summary>
internal sealed class DeadlineTable
{
    private readonly SortedDictionary<(long Micros, CampaignId Campaign), DeadlineGroup> _deadlines = [];

    /// <summary>The earliest deadline.</summary>
    internal long FirstMicros => _deadlines.Count > 0 ? _deadlines.First().Key.Micros : long.MaxValue;

    /// <summary>The activities whose deadline is before a time, earliest first.</summary>
    internal IEnumerable<ActivityId> Before(long micros) =>
        _deadlines.TakeWhile(due => due.Key.Micros < micros).SelectMany(due => due.Value.Pending.Order());

    /// <summary>The first deadline at or after a time; null if there is none.</summary>
    internal (long Micros, ActivityId Activity)? NextFrom(long micros)
    {
        foreach (((long at, _), DeadlineGroup due) in _deadlines)
        {
            if (at >= micros)
            {
                return (at, due.Pending.Min());
            }
        }

        return null;
    }

    /// <summary>Registers the deadline in an activity's record.</summary>
    internal void Add(CampaignRecord campaign, int index)
    {
        long micros = campaign.Activities[index].DeadlineMicros;
        if (!_deadlines.TryGetValue((micros, campaign.Graph.Id), out DeadlineGroup? due))
        {
            _deadlines[(micros, campaign.Graph.Id)] = due = new DeadlineGroup(campaign, micros);
        }

        due.Add(index);
    }

    /// <summary>Cancels the deadline in an activity's record.</summary>
    internal void Remove(CampaignRecord campaign, int index)
    {
        long micros = campaign.Activities[index].DeadlineMicros;
        Invariant.That(
            _deadlines.TryGetValue((micros, campaign.Graph.Id), out DeadlineGroup? due),
            "only an open attempt has a deadline");
        if (due!.Remove())
        {
            _deadlines.Remove((micros, campaign.Graph.Id));
        }
    }

    /// <summary>
    /// The attempts of one campaign that share a deadline. Nearly all report in time, so removal only decrements a
    /// count. The group is dropped at zero; until then the activity records show which attempts are pending.
    /// </summary>
    private sealed class DeadlineGroup(CampaignRecord campaign, long micros)
    {
        private readonly List<int> _expected = [];
        private int _pending;

        internal IEnumerable<ActivityId> Pending => _expected
            .Where(index => campaign.Activities[index] is var record
                && record.State.IsOpen() && record.DeadlineMicros == micros)
            .Distinct().Select(index => new ActivityId(campaign.Graph.Id, index));

        internal void Add(int index)
        {
            _expected.Add(index);
            _pending++;
        }

        /// <summary>Counts one attempt as reported.</summary>
        /// <returns>Whether it was the last.</returns>
        internal bool Remove() => --_pending == 0;
    }
}
