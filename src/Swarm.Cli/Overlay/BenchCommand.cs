using System.CommandLine;
using Swarm.Overlay.Evaluation;
using Swarm.Overlay.Matrices;
using Swarm.Sdk;

namespace Swarm.Cli.Overlay;

/// <summary><c>swarm overlay bench</c>: compares overlay builders on a latency matrix, without a swarm.</summary>
internal static class BenchCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(FileInfo File, OverlayBenchOptions Bench, FileInfo? Picture);

    internal static Command Create(CommandBinder binder)
    {
        Argument<FileInfo> file = new("DATA.csv")
        {
            Description = "Latency matrix in ms: a header line, then one line per node with its name and latencies",
        };
        Option<int?> nodes = Count("--n", "Number of nodes: a subset of the matrix, or several per site");
        Option<int?> rings = Count("--k", "Number of rings (default: the logarithm of the node count, 2 to 8)");
        Option<string[]> builders = new("--builders")
        {
            Description = $"Builders to compare (comma-separated): {string.Join(", ", OverlayBench.Builders)}",
            HelpName = "NAME,...",
        };
        Option<int> steps = new("--steps")
        {
            Description = "Number of local search steps",
            HelpName = "N",
            DefaultValueFactory = _ => 10_000,
        };
        Option<ulong> seed = new("--seed") { Description = "Random seed", DefaultValueFactory = _ => 1 };
        Option<bool> roundTrip = new("--round-trip") { Description = "The values are round-trip times; halve them" };
        Option<bool> mend = new("--mend")
        {
            Description = "Average asymmetric latencies and estimate missing ones instead of rejecting them",
        };
        Option<FileInfo?> svg = new("--svg")
        {
            Description = "Draw the last builder's overlay into this file",
            HelpName = "FILE",
        };
        return binder.Bind(
            new Command("bench", "Compare overlay builders on a latency matrix, without a swarm")
            {
                file, nodes, rings, builders, steps, seed, roundTrip, mend, svg,
            },
            parsed => new Options(parsed.GetRequiredValue(file), new OverlayBenchOptions
            {
                Reading = new LatencyFileFormat(parsed.GetValue(roundTrip), parsed.GetValue(mend)),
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
