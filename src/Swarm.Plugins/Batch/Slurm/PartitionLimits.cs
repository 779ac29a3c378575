using System.Globalization;

namespace Swarm.Plugins.Batch.Slurm;

/// <summary>
/// Compares a job with the limits that sinfo prints, because <c>sbatch --test-only</c> ignores time limits. A limit
/// that is not known excludes nothing.
/// </summary>
internal static class PartitionLimits
{
    /// <summary>The pending reason of a job with more nodes than its partition allows, or has up.</summary>
    internal const string NodeLimit = "PartitionNodeLimit";

    private static readonly string[] s_times = [@"d\-h\:mm\:ss", @"h\:mm\:ss", @"m\:ss"];

    /// <summary>Whether each partition of a job has too little time, or too few or too small nodes.</summary>
    /// <param name="job">The waiting job.</param>
    /// <param name="needs">Its request.</param>
    /// <param name="offers">The cells of sinfo's lines, of which a partition can have several.</param>
    internal static bool ExcludeAll(JobStatus job, JobRequirements needs, IEnumerable<string[]> offers)
    {
        // A QOS can lift the time limit, and a flag can replace any part of the request.
        bool hasTime = job.Note == "PartitionTimeLimit"
            && !needs.Flags.Any(flag => flag is ['-', 't', ..] or ['-', '-', 't', 'i', ..]);
        bool hasSize = needs.Flags.Count == 0;
        ILookup<string, string[]> lines = offers.ToLookup(cells => cells[0].TrimEnd('*'));
        return job.DoubtfulQueues.Split(',').All(name => lines.Contains(name) && lines[name].All(cells =>
            (hasTime && MinutesIn(cells[2]) < needs.WalltimeMinutes)
            || (hasSize && job.Note == NodeLimit && cells.Length > 8 && MaxNodesIn(cells[8]) < needs.Nodes)
            || (hasSize && NumberIn(cells[4]) < (long)needs.TasksPerNode * needs.CoresPerTask)
            || (hasSize && NumberIn(cells[5]) < needs.MemoryMib)));
    }

    /// <summary>The smallest node of one of sinfo's lines.</summary>
    internal static QueueSize SizeIn(string[] cells) => new(
        cells[0].TrimEnd('*'),
        cells[0].EndsWith('*'),
        NumberIn(cells[3]) ?? 0,
        (int)Math.Clamp(NumberIn(cells[4].TrimEnd('+')) ?? 1, 1, int.MaxValue),
        NumberIn(cells[5].TrimEnd('+')) ?? 0,
        MinutesIn(cells[2]));

    // The job size is 4, 1-4 or 1-infinite.
    private static long? MaxNodesIn(string cell) => NumberIn(cell.Split('-')[^1]);

    private static double? MinutesIn(string cell) =>
        TimeSpan.TryParseExact(cell, s_times, CultureInfo.InvariantCulture, out TimeSpan time)
            ? time.TotalMinutes : null;

    // For nodes of several sizes sinfo prints the smallest, with a plus.
    private static long? NumberIn(string cell) =>
        long.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}
