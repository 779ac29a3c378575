using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Prediction;

/// <summary>Estimates a campaign's end by list scheduling its remaining activities on the cores that it gets.</summary>
internal static class EndEstimator
{
    private const double MaxMicros = 365 * 86_400e6;

    // An activity that has been ready for this long waits for resources, not for a decision.
    private const long QueuedMicros = 1_000_000;

    // Shorter activities are limited by the rate of decisions, not by cores.
    private const double BriefMicros = 50_000;
    private const int MinRunsForRate = 100;

    internal static EndEstimate? Estimate(CampaignTrace trace, Predictions predictions)
    {
        TracedActivity[] remaining = [.. trace.Activities.Where(activity => !activity.State.IsFinal())];
        if (trace.State.IsFinal() || remaining.Length == 0 || remaining.Any(activity => activity.AwaitsOutage)
            || trace.Program is ProgramState.Running or ProgramState.Absent)
        {
            return null;
        }

        ExpectedDurations durations = new(trace, predictions);
        double?[] expected = [.. remaining.Select(durations.Of)];
        if (expected.Count(micros => micros is null) * 2 > expected.Length)
        {
            return null;
        }

        double mean = expected.Average()!.Value;
        double[] left = new double[trace.Activities.Count];
        for (int i = 0; i < remaining.Length; i++)
        {
            // As in the scheduler, an overdue run is expected to continue for a quarter of its elapsed time.
            long ran = remaining[i].Latest is { IsOpen: true } open ? open.BusyMicros(trace.NowMicros) : 0;
            double whole = expected[i] ?? mean;
            left[remaining[i].Index] = ran < whole ? whole - ran : ran / 4.0;
        }

        double micros = Schedule(trace, remaining, left, MilliCoresOf(trace, remaining, predictions));
        if (mean < BriefMicros && durations.Completed >= MinRunsForRate)
        {
            micros = Math.Max(
                micros, (double)(trace.NowMicros - trace.SubmittedMicros) * remaining.Length / durations.Completed);
        }

        return micros > MaxMicros ? null : new EndEstimate((long)micros, trace.NowMicros + (long)micros);
    }

    // While work is queued, the campaign has all the cores that placement, limits and other campaigns leave it.
    private static long MilliCoresOf(CampaignTrace trace, TracedActivity[] remaining, Predictions predictions)
    {
        long held = remaining.Where(activity => activity.State.IsOpen())
            .Sum(activity => (long)activity.Definition.Needs.MilliCores);
        long offered = predictions.MilliCores > 0 ? predictions.MilliCores : Math.Max(1000, held);
        bool isLimited = held > 0 && remaining.Any(activity =>
            activity.State == ActivityState.Queued && trace.NowMicros - activity.SinceMicros >= QueuedMicros);
        return isLimited ? Math.Min(held, offered) : offered;
    }

    // Started activities go first, then assigned ones, then the others in the order in which they become ready.
    private static double Schedule(CampaignTrace trace, TracedActivity[] remaining, double[] left, long free)
    {
        int[] openParents = new int[left.Length];
        foreach (TracedActivity activity in remaining.Where(activity => !activity.State.IsOpen()))
        {
            openParents[activity.Index] =
                activity.Definition.Parents.Count(parent => !trace.Activities[parent].State.IsFinal());
        }

        Queue<TracedActivity> ready = new(
            remaining.Where(activity => openParents[activity.Index] == 0)
                .OrderByDescending(activity => activity.State));
        PriorityQueue<TracedActivity, double> running = new();
        double now = 0;
        while (ready.Count + running.Count > 0)
        {
            while (ready.TryPeek(out TracedActivity? next)
                && (next.Definition.Needs.MilliCores <= free || running.Count == 0
                    || next.State is ActivityState.StagingIn or ActivityState.Running))
            {
                free -= next.Definition.Needs.MilliCores;
                running.Enqueue(ready.Dequeue(), now + left[next.Index]);
            }

            _ = running.TryDequeue(out TracedActivity? ended, out now);
            free += ended!.Definition.Needs.MilliCores;
            foreach (int child in trace.ChildrenOf(ended.Index))
            {
                if (openParents[child] > 0 && --openParents[child] == 0)
                {
                    ready.Enqueue(trace.Activities[child]);
                }
            }
        }

        return now;
    }
}
