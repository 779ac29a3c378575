using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Estimates how long a running campaign still needs.</summary>
internal static class RemainingTime
{
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(365);

    /// <summary>
    /// The remaining work divided by the number of running activities. Each activity is expected to take the mean of
    /// the completed ones of its series, or else of all. Null until a series that is running has a completed activity.
    /// </summary>
    internal static TimeSpan? Of(CampaignDisplayState picture, DateTimeOffset now)
    {
        ActivityDisplayState[] measured =
            [.. picture.Activities.Where(one => one is { State: ActivityState.Completed, Cost.IsReused: false })];
        ActivityDisplayState[] running =
            [.. picture.Activities.Where(one => one.State is ActivityState.Running or ActivityState.StagingIn)];
        Dictionary<string, double> means = measured.GroupBy(one => one.Series)
            .ToDictionary(series => series.Key, series => series.Average(SecondsOf));
        if (!running.Any(one => means.ContainsKey(one.Series)))
        {
            return null;
        }

        double mean = measured.Average(SecondsOf);
        double Left(ActivityDisplayState one) =>
            Math.Max(0, means.GetValueOrDefault(one.Series, mean) - one.RanAt(now).TotalSeconds);

        double work = picture.Activities.Where(one => !one.State.IsFinal()).Sum(Left)
            + (mean * (picture.Total - picture.Activities.Count));
        double seconds = Math.Max(running.Max(Left), work / running.Length);
        return seconds >= 1 && seconds < s_longest.TotalSeconds ? TimeSpan.FromSeconds(Math.Round(seconds)) : null;
    }

    private static double SecondsOf(ActivityDisplayState activity) =>
        (activity.Cost.RunMicros + activity.Cost.StagingMicros) / 1e6;
}
