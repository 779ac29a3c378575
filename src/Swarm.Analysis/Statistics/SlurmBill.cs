using System.Globalization;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>
/// What Slurm's accounting has for one kind of a campaign's jobs. Only Slurm knows the cores that it gave a job, which
/// may be a whole node, and how long a job ran that was lost or idle.
/// </summary>
/// <param name="Kind">Either <see cref="BatchJobs"/> or <see cref="Allocations"/>.</param>
/// <param name="Jobs">The jobs that have started. Each element of an array is one.</param>
internal sealed record SlurmBill(string Kind, int Jobs, double CoreHours)
{
    internal const string BatchJobs = "batch jobs";
    internal const string Allocations = "allocations";

    private const string AllocationPrefix = "swarm-workers-";
    private const long MicrosPerSecond = 1_000_000;

    internal static bool HasBatchJobs(CampaignTrace trace) =>
        trace.Activities.Any(one => one.Definition.Kind.Plugin == "slurm" && !one.IsReused && one.Attempts.Count > 0);

    internal static bool HasWorkers(CampaignTrace trace) =>
        trace.Activities.Any(one => one.Attempts.Any(attempt => attempt.Worker is not null));

    /// <summary>The arguments of <c>env</c> that list the user's jobs of the campaign's time.</summary>
    internal static string[] QueryOf(CampaignTrace trace) =>
    [
        "TZ=UTC0", "SLURM_TIME_FORMAT=%s", "sacct", "--allocations", "--duplicates", "--noheader", "--parsable2",
        $"--starttime={TimeOf(trace.SubmittedMicros)}", $"--endtime={TimeOf(trace.UntilMicros + MicrosPerSecond)}",
        "--format=AllocCPUS,ElapsedRaw,Submit,Start,JobName",
    ];

    /// <summary>
    /// Sums the output of that query. An allocation that was submitted while the campaign ran counts whole, with its
    /// idle end. An earlier one counts for the campaign's time.
    /// </summary>
    internal static IReadOnlyList<SlurmBill> Read(CampaignTrace trace, string listing)
    {
        (long began, long ended) = (trace.SubmittedMicros / MicrosPerSecond, trace.UntilMicros / MicrosPerSecond);
        bool hasWorkers = HasWorkers(trace);
        List<(string Kind, double CoreHours)> jobs = [];
        foreach (string[] cells in listing.Split('\n').Select(line => line.Split('|', 5)))
        {
            if (cells is not [_, _, _, _, var name]
                || cells[..4].Select(NumberIn).ToArray() is not [{ } cores, { } seconds, { } submitted, { } start])
            {
                continue;
            }

            if (IsJobOf(trace, name))
            {
                jobs.Add((BatchJobs, cores * seconds / 3600.0));
            }
            else if (hasWorkers && name.StartsWith(AllocationPrefix, StringComparison.Ordinal))
            {
                long held = submitted >= began ? seconds : Math.Min(start + seconds, ended) - Math.Max(start, began);
                if (held > 0)
                {
                    jobs.Add((Allocations, cores * held / 3600.0));
                }
            }
        }

        return
        [
            .. jobs.GroupBy(job => job.Kind).OrderBy(kind => kind.Key, StringComparer.Ordinal)
                .Select(kind => new SlurmBill(kind.Key, kind.Count(), kind.Sum(job => job.CoreHours))),
        ];
    }

    // The name ends with the activity's index and the attempt. One campaign's id may be the start of another's.
    private static bool IsJobOf(CampaignTrace trace, string name) =>
        name.Split($"swarm-{trace.Id}-", 2) is ["", var rest]
        && rest.Split('-').Select(NumberIn).ToArray() is [not null, not null];

    // A job that never started has a word in place of that time.
    private static long? NumberIn(string cell) =>
        long.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;

    private static string TimeOf(long micros) =>
        DateTimeOffset.FromUnixTimeSeconds(micros / MicrosPerSecond).ToString("s", CultureInfo.InvariantCulture);
}
