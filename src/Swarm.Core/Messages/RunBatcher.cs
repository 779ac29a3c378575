using System.Text;

namespace Swarm.Core.Messages;

/// <summary>
/// Limits the results and progress reports in one log entry by their size. If the broker still finds an entry too
/// large, later entries are smaller.
/// </summary>
public sealed class RunBatcher
{
    /// <summary>The limit at the start. A broker accepts 1 MiB by default.</summary>
    public const int MaxBytes = 512 << 10;

    // Upper bounds for the fields of a fixed size, and for a campaign's id.
    private const int ReportBytes = 320;
    private const int ResultBytes = 768;
    private const int FileBytes = 80;
    private const int LostOutputBytes = 16;
    private const int FactsBytes = 192;

    private long _limitBytes = MaxBytes;

    /// <summary>An upper bound of a result's encoded size. That of a generator counts as a full entry.</summary>
    public static long SizeOf(RunResult result) => result.Expansion is not null ? MaxBytes
        : ResultBytes + SizeOf(result.Checkpoint?.Files) + SizeOf(result.Outcome.Outage?.Name ?? "")
        + SizeOf(result.Outcome.Facts) + result.Outcome switch
        {
            ActivityOutcome.Succeeded succeeded => SizeOf(succeeded.Outputs) + SizeOf(succeeded.Figures.RerunReason)
                + SizeOf(succeeded.Warning) + SizeOf(succeeded.Figures.Environment),
            ActivityOutcome.Failed failed => SizeOf(failed.Message) + SizeOf(failed.Figures.RerunReason)
                + SizeOf(failed.Figures.Environment),
            ActivityOutcome.Released released => SizeOf(released.Message)
                + ((long)LostOutputBytes * (result.Lost?.Count ?? 0)),
        };

    /// <summary>An upper bound of a report's encoded size.</summary>
    public static long SizeOf(RunReport report) => ReportBytes + SizeOf(report.Note) + SizeOf(report.Facts)
        + SizeOf(report.Checkpoint?.Files) + (report.Used is { } used ? FactsBytes + SizeOf(used.Environment) : 0);

    /// <summary>The first results that fit into an entry; at least one, if there is any.</summary>
    public List<RunResult> Take(IEnumerable<RunResult> results) => Take(results, SizeOf, usedBytes: 0);

    /// <summary>The first reports that fit into an entry beside some results.</summary>
    public List<RunReport> Take(IEnumerable<RunReport> reports, IReadOnlyList<RunResult> results) =>
        Take(reports, SizeOf, results.Sum(SizeOf));

    /// <summary>Takes note of an entry that the broker refused as too large.</summary>
    /// <returns>The results to send in its place. One that is too large by itself becomes a failure.</returns>
    public IReadOnlyList<RunResult> OnTooLarge(IReadOnlyList<RunResult> results, IReadOnlyList<RunReport> reports)
    {
        if (results.Count + reports.Count > 1)
        {
            _limitBytes = Math.Min(_limitBytes, (results.Sum(SizeOf) + reports.Sum(SizeOf)) / 2);
            return results;
        }

        ActivityOutcome failure = new ActivityOutcome.Failed(
            ErrorCode.OutputRejected,
            "its result is too large for the broker: raise the broker's max_payload to 1 MiB or more",
            RunFigures.None);
        return [.. results.Select(result => new RunResult(result.Activity, result.Attempt, failure))];
    }

    private static long SizeOf(string text) => Encoding.UTF8.GetByteCount(text);

    private static long SizeOf(StatusFacts facts) => facts == StatusFacts.None ? 0 : FactsBytes + SizeOf(string.Concat(
        facts.Worker, facts.Wait?.Subject, facts.Output, facts.Location, facts.Exception, facts.SuspectGroup,
        facts.Covered?.Text, facts.Covered?.Wait?.Subject));

    private static long SizeOf(OutputManifest? manifest) =>
        (manifest?.Files?.Sum(file => FileBytes + SizeOf(file.Path)) ?? 0) + (manifest?.Content?.Length ?? 0);

    private List<T> Take<T>(IEnumerable<T> items, Func<T, long> sizeOf, long usedBytes)
    {
        List<T> taken = [];
        foreach (T item in items)
        {
            long total = usedBytes + sizeOf(item);
            if (usedBytes > 0 && total > _limitBytes)
            {
                break;
            }

            taken.Add(item);
            usedBytes = total;
        }

        return taken;
    }
}
