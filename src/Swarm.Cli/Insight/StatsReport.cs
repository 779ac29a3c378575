using System.Globalization;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Insight;

/// <summary>The result of <c>swarm campaign stats</c>.</summary>
internal static class StatsReport
{
    private const int MaxRows = 25;
    private const string NoBill = "not known: 'sacct' on this host lists none of these jobs for your user";

    /// <param name="isAbridged">Whether to cut long tables to their most important rows, for a terminal.</param>
    internal static Report Of(
        CampaignTrace trace, CampaignStatistics stats, bool isAbridged, IReadOnlyList<SlurmBill> bill)
    {
        int max = isAbridged ? MaxRows : int.MaxValue;
        string Title(string title, int count, string table) =>
            count > max ? $"{title} (the {max} with the most time of {count}; --csv {table} has all)" : title;

        GroupStatistics total = stats.Total;
        IReadOnlyList<PathStep> path = stats.CriticalPath;
        ResourceUse[] advised = [.. stats.Resources.Where(use => use.Suggestion.Length > 0)];
        return new Report()
            .Field("campaign", "campaign", trace.Id)
            .Field("name", "name", trace.Name)
            .Field("state", "state", Cell.Of(trace.State))
            .Field("activities", "activities", Sum(StatsTables.Parts(total.Activities)) with
            {
                Text = $"{Quantities.Count(total.Activities.Total, "total", "total")}, {total.Activities.Describe()}",
            })
            .Field("attempts", "attempts", Sum(StatsTables.Parts(total.Attempts)))
            .Field("wallMicros", "wall time", StatsTables.Span(stats.WallMicros))
            .Field("cumulativeMicros", "cumulative time",
                Noted(total.CumulativeMicros, $"{stats.Parallelism:0.0#} at a time on average"))
            .Field(
                "badputMicros", "wasted time",
                Noted(total.BadputMicros,
                    $"{100.0 * total.BadputMicros / total.CumulativeMicros:0.#}% of the cumulative time"))
            .Field("cpuMicros", "CPU time", StatsTables.Span(total.CpuMicros))
            .Field("cpuEfficiencyPercent", "CPU efficiency", StatsTables.Percent(total.CpuEfficiency))
            .Field("stagedBytes", "staged", Cell.Bytes(total.StagedBytes))
            .Field("outputBytes", "outputs", Cell.Bytes(total.OutputBytes))
            .Field("criticalPathMicros", "critical path",
                Noted(path.Sum(step => step.TotalMicros), $"{Text(path.Sum(step => step.RunMicros))} of it running"))
            .Table("kinds", Title("By step", stats.Kinds.Count, "kinds"), StatsTables.Kinds(stats.Kinds.Take(max)))
            .Table(
                "agents",
                Title("By agent", stats.Agents.Count, "agents"),
                StatsTables.Agents(Largest(stats.Agents, agent => agent.CumulativeMicros, max)))
            .Table("workers", "On workers", Grid.Of(
                WorkerUse.Of(trace),
                new Column<WorkerUse>("agent", "agent", use => Cell.Of(use.Agent)),
                new("workers", "workers", use => Cell.Of(use.Workers), IsNumber: true),
                new("attempts", "attempts", use => Cell.Of(use.Attempts), IsNumber: true),
                new("usedCoreHours", "core-h used", use => Cell.Hours(use.UsedCoreHours), IsNumber: true),
                new("wastedCoreHours", "wasted", use => Cell.Hours(use.WastedCoreHours), IsNumber: true)))
            .Table("billed", "Billed by Slurm", Grid.Of(
                bill,
                new Column<SlurmBill>("kind", "kind", part => Cell.Of(part.Kind)),
                new("jobs", "jobs", part => Cell.Of(part.Jobs), IsNumber: true),
                new("coreHours", "core-h", part => Cell.Hours(part.CoreHours), IsNumber: true)))
            .Lines("", "Billed by Slurm", bill.Count == 0 && SlurmBill.HasBatchJobs(trace) ? [NoBill] : [])
            .Table(
                "criticalPath",
                Title("Critical path", path.Count, "critical-path"),
                StatsTables.CriticalPath(Largest(path, step => step.TotalMicros, max)))
            .Table(
                "resources",
                Title("Requested and used", stats.Resources.Count, "resources"),
                StatsTables.Resources(stats.Resources.Take(max)))
            .Table("automatic", "Automatic requests", StatsTables.Automatic(AutomaticSavings.Of(trace)))
            .Lines(
                "suggestions",
                Title("Suggestions", advised.Length, "resources"),
                [.. advised.Take(max).Select(use => $"{Printable.Of(use.Kind.Name)} {use.Suggestion}")])
            .WithQuiet(trace.Id);
    }

    private static string Text(long micros) => micros == 0 ? "none" : StatsTables.Span(micros).Text;

    private static Cell Noted(long micros, FormattableString note) => micros == 0 ? StatsTables.Span(0)
        : new Cell(micros, $"{Text(micros)} ({note.ToString(CultureInfo.InvariantCulture)})");

    private static IEnumerable<T> Largest<T>(IReadOnlyList<T> rows, Func<T, long> size, int max) => rows.Index()
        .OrderByDescending(row => size(row.Item)).Take(max).OrderBy(row => row.Index).Select(row => row.Item);

    private static Cell Sum((string Key, int Count)[] parts)
    {
        int total = parts.Sum(part => part.Count);
        IEnumerable<string> terms = parts.Where(part => part.Count > 0)
            .Select(part => $"{part.Count} {(part.Key == "reuseChecks" ? "reuse checks" : part.Key)}");
        return new Cell(
            parts.Prepend((Key: "total", Count: total)).ToDictionary(part => part.Key, part => (long)part.Count),
            total == 0 ? "0" : $"{total} = {string.Join(" + ", terms)}");
    }
}
