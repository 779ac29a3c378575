using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Display;

/// <summary>The number of activities in each state, without the states that have none.</summary>
public sealed class StateCounts
{
    // A group of activities is shown in the first of these states that one of them has.
    private static readonly StateStyle[] s_precedence =
    [
        StateStyle.Failed, StateStyle.Running, StateStyle.Staging, StateStyle.Queued, StateStyle.Pending,
        StateStyle.Canceled, StateStyle.Skipped, StateStyle.Completed,
    ];

    private StateCounts(IEnumerable<(StateStyle State, int Count)> parts)
    {
        Parts = [.. parts.Where(part => part.Count > 0)];
        Total = Parts.Sum(part => part.Count);
    }

    public IReadOnlyList<(StateStyle State, int Count)> Parts { get; }

    public int Total { get; }

    /// <summary>The state that represents all of them.</summary>
    public StateStyle Overall => s_precedence.FirstOrDefault(state => this[state] > 0) ?? StateStyle.Pending;

    public int this[StateStyle state] => Parts.FirstOrDefault(part => part.State == state).Count;

    public static StateCounts Of(IEnumerable<TracedActivity> activities)
    {
        ActivityState[] states = Enum.GetValues<ActivityState>();
        int[] counts = new int[states.Length];
        foreach (TracedActivity activity in activities)
        {
            counts[(int)activity.State]++;
        }

        return new StateCounts(StateStyle.All.Select(style =>
            (style, states.Where(state => StateStyle.Of(state) == style).Sum(state => counts[(int)state]))));
    }

    public static StateCounts Of(CampaignSummary campaign) => new(
    [
        (StateStyle.Completed, campaign.Completed), (StateStyle.Failed, campaign.Failed),
        (StateStyle.Canceled, campaign.Canceled), (StateStyle.Skipped, campaign.Skipped),
        (StateStyle.Running, campaign.Running),
        (StateStyle.Pending, campaign.Activities - campaign.Completed - campaign.Failed - campaign.Canceled
            - campaign.Skipped - campaign.Running),
    ]);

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

    public override string ToString() =>
        string.Join(", ", Parts.Select(part => $"{Format.Number(part.Count)} {part.State.Key}"));
}
