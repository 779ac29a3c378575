using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>A running campaign's state for the progress display: an initial report, updated by each event.</summary>
internal sealed class CampaignDisplayState
{
    private readonly List<ActivityDisplayState> _activities = [];
    private readonly Dictionary<string, ActivityDisplayState> _byName = new(StringComparer.Ordinal);
    private long _expectedEndTicks;

    internal CampaignDisplayState(CampaignReport report)
    {
        Id = report.Summary.Id;
        Name = report.Summary.Name;
        Submitted = report.Summary.Submitted;
        Total = report.Summary.Activities;
        foreach (ActivitySummary activity in Waves.InOrder(report.Activities))
        {
            Add(new ActivityDisplayState(activity.Name));
        }
    }

    internal string Id { get; }

    internal string Name { get; }

    internal DateTimeOffset Submitted { get; }

    /// <summary>How many activities the campaign has; more than are shown when there are very many.</summary>
    internal int Total { get; private set; }

    /// <summary>The activities, each after those it depends on.</summary>
    internal IReadOnlyList<ActivityDisplayState> Activities => _activities;

    /// <summary>When the last change was made, by the broker's clock.</summary>
    internal DateTimeOffset LastChange { get; private set; }

    /// <summary>When the campaign is expected to end, by this host's clock; null if that is unknown.</summary>
    /// <remarks>Another task sets it, so it is stored as one word.</remarks>
    internal DateTimeOffset? ExpectedEnd
    {
        get => Volatile.Read(ref _expectedEndTicks) is > 0 and long ticks ? new(ticks, TimeSpan.Zero) : null;
        set => Volatile.Write(ref _expectedEndTicks, value?.UtcTicks ?? 0);
    }

    /// <summary>How many activities are in each state.</summary>
    internal IReadOnlyDictionary<ActivityState, int> Counts()
    {
        Dictionary<ActivityState, int> counts = _activities.GroupBy(a => a.State).ToDictionary(
            g => g.Key, g => g.Count());
        counts[ActivityState.Created] = counts.GetValueOrDefault(ActivityState.Created) + Math.Max(
            0, Total - _activities.Count);
        return counts;
    }

    internal void Apply(CampaignEvent change)
    {
        LastChange = change.Time;
        if (change.Activity is { } name)
        {
            if (!_byName.TryGetValue(name, out ActivityDisplayState? activity))
            {
                activity = Add(new ActivityDisplayState(name));
                Total = Math.Max(Total, _activities.Count);
            }

            activity.Apply(change);
        }
    }

    private ActivityDisplayState Add(ActivityDisplayState activity)
    {
        _activities.Add(activity);
        _byName[activity.Name] = activity;
        return activity;
    }
}
