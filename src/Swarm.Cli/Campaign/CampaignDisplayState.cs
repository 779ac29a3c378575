using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>A running campaign's state for the progress display: an initial report, updated by each event.</summary>
internal sealed class CampaignDisplayState
{
    private readonly List<ActivityDisplayState> _activities = [];
    private readonly Dictionary<string, ActivityDisplayState> _byName = new(StringComparer.Ordinal);
    private (string Name, string Plugin, string Step)[] _known = [];
    private Dictionary<string, string> _stepOf = [];
    private KeyValuePair<string, int>[] _stepSizes = [];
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

        AddSteps(report.Activities);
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

    /// <summary>For how many of the campaign's first activities the steps are known.</summary>
    internal int KnownSteps => _known.Length;

    /// <summary>Whether the campaign has activities whose steps are not known.</summary>
    internal bool LacksSteps => KnownSteps < Total;

    /// <summary>How many activities are in each state.</summary>
    internal ActivityCounts Counts() => Count(_activities, Total);

    /// <summary>The same for each step, in the order in which the author added them.</summary>
    internal IReadOnlyList<(string Step, ActivityCounts Counts)> Steps()
    {
        ILookup<string?, ActivityDisplayState> members =
            _activities.ToLookup(one => _stepOf.GetValueOrDefault(one.Name));
        return [.. _stepSizes.Select(step => (step.Key, Count(members[step.Key], step.Value)))];
    }

    /// <summary>Takes the steps from the campaign's whole graph.</summary>
    internal void SetSteps(CampaignTrace graph) =>
        SetSteps([.. graph.Activities.Select(one => (one.Name, one.Definition.Kind.Plugin, one.Definition.Kind.Name))]);

    /// <summary>Takes the steps of the activities that follow the known ones.</summary>
    internal void AddSteps(IEnumerable<ActivitySummary> next) => SetSteps(
        [.. _known, .. next.Where(one => one.Step.Length > 0).Select(one => (one.Name, one.Plugin, one.Step))]);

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

    // Activities without an event so far are in the state Created.
    private static ActivityCounts Count(IEnumerable<ActivityDisplayState> known, int total)
    {
        ActivityCounts counts =
            known.Aggregate(default(ActivityCounts), (sum, one) => sum.Plus(one.State, one.IsReused, one.AwaitsOutage));
        return counts with { Waiting = counts.Waiting + Math.Max(0, total - counts.Total) };
    }

    private void SetSteps((string Name, string Plugin, string Step)[] activities)
    {
        _known = activities;
        _stepOf = activities.ToDictionary(one => one.Name, one => one.Step, StringComparer.Ordinal);
        _stepSizes = [.. StepOrder.Of(activities, one => (one.Name, one.Plugin)).CountBy(one => one.Step)];
        Total = Math.Max(Total, activities.Length);
    }

    private ActivityDisplayState Add(ActivityDisplayState activity)
    {
        _activities.Add(activity);
        _byName[activity.Name] = activity;
        return activity;
    }
}
