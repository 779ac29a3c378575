using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Display;

/// <summary>The number of activities in each state, counted as the terminal and the findings count them.</summary>
public sealed class StateCounts
{
    // A group of activities is shown in the first of these states that one of them has.
    private static readonly StateStyle[] s_precedence =
    [
        StateStyle.Failed, StateStyle.Running, StateStyle.Queued, StateStyle.Waiting, StateStyle.Pending,
        StateStyle.Canceled, StateStyle.Skipped, StateStyle.Completed, StateStyle.Reused, StateStyle.Handled,
    ];

    private readonly ActivityCounts _counts;

    private StateCounts(ActivityCounts counts)
    {
        _counts = counts;
        (StateStyle State, int Count)[] parts =
        [
            (StateStyle.Reused, counts.Reused), (StateStyle.Completed, counts.Completed),
            (StateStyle.Failed, counts.Failed - counts.Handled), (StateStyle.Handled, counts.Handled),
            (StateStyle.Canceled, counts.Canceled),
            (StateStyle.Skipped, counts.Skipped), (StateStyle.Running, counts.Running),
            (StateStyle.Queued, counts.Queued - counts.QueuedInOutage),
            (StateStyle.Waiting, counts.CreatedInOutage + counts.QueuedInOutage),
            (StateStyle.Pending, counts.Waiting - counts.CreatedInOutage),
        ];
        Parts = [.. parts.Where(part => part.Count > 0)];
    }

    /// <summary>The states that have activities. Each activity is in one, so reused ones are apart.</summary>
    public IReadOnlyList<(StateStyle State, int Count)> Parts { get; }

    public int Total => _counts.Total;

    /// <summary>The activities that have completed, including the reused ones.</summary>
    public int Completed => _counts.Completed + _counts.Reused;

    /// <summary>The state that represents all of them.</summary>
    public StateStyle Overall => s_precedence.FirstOrDefault(state => this[state] > 0) ?? StateStyle.Pending;

    public int this[StateStyle state] => Parts.FirstOrDefault(part => part.State == state).Count;

    public static StateCounts Of(IEnumerable<TracedActivity> activities) =>
        new(activities.Aggregate(default(ActivityCounts), (sum, one) => sum.Plus(one)));

    public static StateCounts Of(CampaignSummary campaign)
    {
        ActivityCounts known = new(
            campaign.Completed - campaign.Reused, campaign.Reused, campaign.Failed, campaign.Canceled,
            campaign.Skipped, campaign.Running, Queued: 0, Waiting: 0);
        return new StateCounts(known with
        {
            Waiting = campaign.Activities - known.Total,

            // None of its failures has counted against it.
            Handled = campaign.State == ActivityState.Completed ? known.Failed : 0,
        });
    }

    /// <summary>Each state's start and width as fractions of the total.</summary>
    public IEnumerable<(StateStyle State, double Start, double Width)> Segments()
    {
        double before = 0;
        foreach ((StateStyle state, int count) in Parts)
        {
            yield return (state, before / Total, (double)count / Total);
            before += count;
        }
    }

    public override string ToString() => _counts.Describe();
}
