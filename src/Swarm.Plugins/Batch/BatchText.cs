namespace Swarm.Plugins.Batch;

/// <summary>Reads what batch commands print. Output that is cut off or unreadable never counts as an answer.</summary>
internal static class BatchText
{
    /// <summary>Whether a text contains one of the phrases, in any case.</summary>
    internal static bool ContainsAny(string text, params IEnumerable<string> phrases) =>
        phrases.Any(phrase => text.Contains(phrase, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a job's log shows a kill for memory. Without cgroups, its state shows only a signal.</summary>
    internal static bool ShowsMemoryKill(string log) => ContainsAny(
        log,
        "exceeded memory limit", "exceeded job memory limit", "oom-kill", "oom_kill", "TERM_MEMLIMIT", "killed: mem");

    /// <summary>The last line; empty if it is unterminated, because the start of a job id is another job's.</summary>
    internal static string LastCompleteLine(string output) =>
        output.EndsWith('\n') ? output.TrimEnd().Split('\n')[^1].Trim() : "";

    /// <summary>Reads a listing with one job on each line. A site's banner beside the jobs is skipped.</summary>
    /// <returns>Null if the last line is cut off, or if there is text but no job.</returns>
    internal static IReadOnlyList<JobStatus>? ReadLines(string output, Func<string, JobStatus?> readLine)
    {
        if (string.IsNullOrWhiteSpace(output))
        {
            return [];
        }

        JobStatus[] jobs = [.. output.Split('\n').Select(readLine).OfType<JobStatus>()];
        return jobs.Length > 0 && output.EndsWith('\n') ? jobs : null;
    }
}
