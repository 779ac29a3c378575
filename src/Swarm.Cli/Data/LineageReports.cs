using Swarm.Analysis.Provenance;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Data;

/// <summary>Formats a lineage.</summary>
internal static class LineageReports
{
    private const int MaxFiles = 40;
    private const int MaxRuns = 40;
    private const int MaxInputsOfRun = 6;
    private const int MaxLine = 400;

    /// <summary>The whole lineage, for JSON. Quiet output lists the raw inputs.</summary>
    internal static Report Full(Lineage lineage) => new Report()
        .Table("targets", "", Files(lineage, lineage.Targets))
        .Table("activities", "", Runs(lineage))
        .Table("rawInputs", "", Files(lineage, lineage.RawInputs))
        .Table("files", "", Files(lineage, lineage.Runs.SelectMany(run => run.Outputs)))
        .Lines("warnings", "", lineage.Warnings)
        .WithQuiet(lineage.RawInputs.Select(file => file.Path));

    /// <summary>The outputs, the activities with the nearest first, and the raw inputs.</summary>
    internal static Report Text(Lineage lineage)
    {
        LineageFile[] raw = [.. lineage.RawInputs];
        return new Report()
            .Lines("", "outputs", Cut(lineage.Targets, MaxFiles, file => [Describe(lineage, file)]))
            .Lines("", "made by", Cut(lineage.Runs, MaxRuns, run => Describe(lineage, run)))
            .Lines("", "raw inputs", raw.Length == 0 ? ["none"] : Cut(raw, MaxFiles, file => [Describe(lineage, file)]))
            .Lines("", "incomplete", [.. lineage.Warnings.Select(warning => Printable.Of(warning, MaxLine))], Tone.Bad);
    }

    private static string[] Cut<T>(IReadOnlyList<T> items, int max, Func<T, IEnumerable<string>> lines) =>
    [
        .. items.Take(max).SelectMany(lines).Select(line => Printable.Of(line, MaxLine)),
        .. items.Count > max ? [$"and {items.Count - max} more; --output json lists all"] : Array.Empty<string>(),
    ];

    private static string Describe(Lineage lineage, LineageFile file) => Join(
        lineage.ReferenceOf(file),
        file.SizeBytes is { } size ? Quantities.Bytes(size) : "",
        file.Digest is { } digest ? $"SHA-256 {digest.Short}" : "",
        file.Producer is not null ? "" : file.IsBundled ? "bundled" : "outside",
        Describe(file.Metadata));

    private static IEnumerable<string> Describe(Lineage lineage, LineageRun run)
    {
        // Only other campaigns than that of the outputs are named.
        string own = $"{lineage.Campaigns[0].Id}/";
        string Short(string reference) =>
            reference.StartsWith(own, StringComparison.Ordinal) ? reference[own.Length..] : reference;
        yield return Join(
            Short(lineage.ReferenceOf(run.Id)),
            run.ReusedFrom is { } origin ? $"reused from {lineage.ReferenceOf(origin)}"
                : run.IsReused ? $"reused from the cache of {run.Agent}"
                : run.State != ActivityState.Completed ? $"now {run.State.ToString().ToLowerInvariant()}"
                : $"on {run.Agent}{(run.Attempt > 1 ? $", attempt {run.Attempt}" : "")}",
            TimeOf(run.EndedMicros) is { } ended ? Quantities.Time(ended) : "",
            Describe(run.Metadata));
        if (run.ReusedFrom is null && run.Arguments.Count > 0)
        {
            string label = $"  {run.Plugin}: ";
            foreach ((int index, string line) in CommandText.Of(run.Arguments).Split('\n').Index())
            {
                yield return (index == 0 ? label : new string(' ', label.Length)) + line;
            }
        }

        foreach (string line in Cut(run.Inputs, MaxInputsOfRun, file =>
            [$"reads {Short(lineage.ReferenceOf(file))}{(file.ReadAs.Length > 0 ? $" as {file.ReadAs}" : "")}"]))
        {
            yield return $"  {line}";
        }
    }

    private static string Describe(IReadOnlyDictionary<string, string> metadata) =>
        string.Join(", ", metadata.Select(pair => $"{pair.Key}={pair.Value}"));

    private static string Join(params string[] parts) => string.Join("  ", parts.Where(part => part.Length > 0));

    private static DateTimeOffset? TimeOf(long micros) =>
        micros > 0 ? DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(micros) : null;

    private static Grid Files(Lineage lineage, IEnumerable<LineageFile> files) => Grid.Of(
        files,
        new Column<LineageFile>("reference", "", file => Cell.Of(lineage.ReferenceOf(file))),
        new("source", "",
            file => Cell.Of(file.Producer is not null ? "output" : file.IsBundled ? "bundled" : "outside")),
        new("producer", "", file => new Cell(file.Producer is { } id ? lineage.ReferenceOf(id) : null, "")),
        new("sizeBytes", "", file => new Cell(file.SizeBytes, "")),
        new("sha256", "", file => new Cell(file.Digest?.ToString(), "")),
        new("metadata", "", file => new Cell(file.Metadata, "")));

    private static Grid Runs(Lineage lineage) => Grid.Of(
        lineage.Runs,
        new Column<LineageRun>("reference", "", run => Cell.Of(lineage.ReferenceOf(run.Id))),
        new("campaign", "", run => Cell.Of(run.Id.Campaign)),
        new("activity", "", run => Cell.Of(run.Name)),
        new("state", "", run => Cell.Of(run.State)),
        new("agent", "", run => Cell.Of(run.Agent)),
        new("attempt", "", run => Cell.Of(run.Attempt)),
        new("startedMicros", "", run => Cell.Of(TimeOf(run.StartedMicros))),
        new("endedMicros", "", run => Cell.Of(TimeOf(run.EndedMicros))),
        new("plugin", "", run => Cell.Of(run.Plugin)),
        new("command", "", run => Cell.Of(run.Arguments)),
        new("reused", "", run => Cell.Of(run.IsReused)),
        new("reusedFrom", "", run => new Cell(run.ReusedFrom is { } id ? lineage.ReferenceOf(id) : null, "")),
        new("inputs", "", run => Cell.Of([.. run.Inputs.Select(lineage.ReferenceOf)])),
        new("metadata", "", run => new Cell(run.Metadata, "")));
}
