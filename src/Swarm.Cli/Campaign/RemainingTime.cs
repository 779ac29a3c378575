using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Estimates how long a running campaign still needs.</summary>
internal static class RemainingTime
{
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(365);

    /// <summary>
    /// The remaining work, at the mean duration of the completed activities, divided by the number that run now. Null
    /// until one has completed, while none runs, and once only overdue ones remain.
    /// </summary>
    internal static TimeSpan? Of(CampaignPicture picture, DateTimeOffset now)
    {
        (double completedSeconds, int completed, int ended) = (0, 0, 0);
        List<double> running = [];
        foreach (ActivityPicture activity in picture.Activities)
        {
            if (activity.State == ActivityState.Completed && !activity.Cost.IsReused)
            {
                completedSeconds += (activity.Cost.RunMicros + activity.Cost.StagingMicros) / 1e6;
                completed++;
            }
            else if (activity.State is ActivityState.Running or ActivityState.StagingIn)
            {
                running.Add(activity.RanAt(now).TotalSeconds);
            }

            ended += activity.State.IsFinal() ? 1 : 0;
        }

        if (completed == 0 || running.Count == 0)
        {
            return null;
        }

        double mean = completedSeconds / completed;
        double[] left = [.. running.Select(ran => Math.Max(0, mean - ran))];
        double work = left.Sum() + (mean * (picture.Total - ended - running.Count));
        double seconds = Math.Max(left.Max(), work / running.Count);
        return seconds >= 1 && seconds < s_longest.TotalSeconds ? TimeSpan.FromSeconds(Math.Round(seconds)) : null;
    }
}
