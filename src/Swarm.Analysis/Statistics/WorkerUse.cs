using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>What a campaign's ended attempts took of one agent's workers.</summary>
/// <param name="UsedCoreHours">Of the attempts whose results or checkpoints count.</param>
/// <param name="WastedCoreHours">Of those that failed, or lost their worker.</param>
public sealed record WorkerUse(string Agent, int Workers, int Attempts, double UsedCoreHours, double WastedCoreHours)
{
    private const double MicrosPerHour = 3.6e9;

    public static IReadOnlyList<WorkerUse> Of(CampaignTrace trace) =>
    [
        .. from activity in trace.Activities
           from attempt in activity.Attempts
           where attempt.Worker is not null
           let hours = activity.Definition.Needs.Cores * attempt.BusyMicros(trace.UntilMicros) / MicrosPerHour
           group (attempt.Worker, Hours: hours, IsWasted: attempt.IsBadput(activity)) by attempt.Agent into runs
           select new WorkerUse(
               runs.Key,
               runs.DistinctBy(run => run.Worker).Count(),
               runs.Count(),
               runs.Where(run => !run.IsWasted).Sum(run => run.Hours),
               runs.Where(run => run.IsWasted).Sum(run => run.Hours)),
    ];
}
