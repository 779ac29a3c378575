using System.CommandLine;
using Swarm.Agent.Overlay;
using Swarm.Sdk;

namespace Swarm.Cli.Overlay;

/// <summary>
/// <c>swarm overlay bench</c>: what each way to build an overlay makes of a matrix of latencies, without a swarm.
/// </summary>
internal static class BenchCommand
{
    /// <summary>What can be said on the command line.</summary>
    internal sealed record Options(FileInfo File, OverlayBenchOptions Bench, FileInfo? Picture);

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = new("DATA.csv")
        {
            Description = "Latencies in milliseconds: a header line, then a name and a cell for each column a line",
        };
        Option<int?> nodes = Count("--n", "How many nodes: some of the matrix's, or several at each as at a site");
        Option<int?> rings = Count("--k", "How many rings (default: the logarithm of the nodes, 2 to 8)");
        Option<string[]> builders = new("--builders")
        {
            Description = $"The builders to compare, with commas between: {string.Join(", ", OverlayBench.Builders)}",
            HelpName = "NAME,...",
        };
        Option<int> steps = new("--steps")
        {
            Description = "How many moves the search tries",
            HelpName = "N",
            DefaultValueFactory = _ => 10_000,
        };
        Option<ulong> seed = new("--seed") { Description = "What decides what is drawn", DefaultValueFactory = _ => 1 };
        Option<bool> roundTrip = new("--round-trip") { Description = "The cells are round trips: take half of each" };
        Option<bool> mend = new("--mend")
        {
            Description = "Average what differs by direction and estimate what is missing, instead of refusing it",
        };
        Option<FileInfo?> svg = new("--svg")
        {
            Description = "Draw the last builder's overlay into this file",
            HelpName = "FILE",
        };
        return binder.Bind(
            new Command("bench", "Compare the ways to build an overlay on a matrix of latencies, without a swarm")
            {
                file, nodes, rings, builders, steps, seed, roundTrip, mend, svg,
            },
            parsed => new Options(parsed.GetRequiredValue(file), new OverlayBenchOptions
            {
                Reading = new LatencyReading(parsed.GetValue(roundTrip), parsed.GetValue(mend)),
                Nodes = parsed.GetValue(nodes),
                Rings = parsed.GetValue(rings),
                Builders = [.. (parsed.GetValue(builders) ?? []).SelectMany(names => names.Split(','))],
                Steps = parsed.GetValue(steps),
                Seed = parsed.GetValue(seed),
                IsDrawn = parsed.GetValue(svg) is not null,
            }, parsed.GetValue(svg)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using TextReader matrix = OverlayBench.Open(options.File.FullName);
        OverlayBenchReport report = new OverlayBench(context.Time).Run(matrix, options.Bench, cancellationToken);
        if (options.Picture is { } picture)
        {
            await File.WriteAllTextAsync(picture.FullName, report.Picture, cancellationToken);
        }

        context.Output.Write(OverlayReports.Of(report));
        return ExitCode.Done;
    }

    private static Option<int?> Count(string name, string description) =>
        new(name) { Description = description, HelpName = "N" };
}
