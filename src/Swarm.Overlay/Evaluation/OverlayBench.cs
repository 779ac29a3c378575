using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Matrices;
using Swarm.Overlay.Search;

namespace Swarm.Overlay.Evaluation;

/// <summary>Compares the overlay builders on a latency matrix, without a running swarm.</summary>
/// <param name="time">The clock that times the builders.</param>
public sealed class OverlayBench(TimeProvider time)
{
    private const int MaxRings = 16;

    /// <summary>The names of all builders.</summary>
    public static IReadOnlyList<string> Builders { get; } = [.. OverlayBuilders.All(0).Select(one => one.Name)];

    /// <summary>Opens a matrix file in any usual encoding.</summary>
    /// <exception cref="FormatException">It is too large or not text.</exception>
    public static TextReader Open(string file) => LatencyFile.Open(file);

    /// <summary>Reads a matrix and compares builders on it.</summary>
    /// <param name="matrix">Latencies in milliseconds, with a header line and a first column of names.</param>
    /// <param name="options">The benchmark's options.</param>
    /// <param name="cancellationToken">Cancels it between two builders.</param>
    /// <exception cref="FormatException">
    /// The matrix or an option is invalid; the message lists the matrix's problems.
    /// </exception>
    public OverlayBenchReport Run(TextReader matrix, OverlayBenchOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        LatencyTable read = LatencyFile.Read(matrix, options.Reading);
        int nodes = RequireRange("nodes", options.Nodes ?? read.Names.Count, 2, LatencyMatrix.MaxCount);
        int rings = RequireRange("rings", options.Rings ?? RingSet.DefaultCount(nodes), 1, MaxRings);
        LatencyTable table = LatencySampler.Resize(read, nodes, new Rng(options.Seed));
        int bound = LatencyBound.Of(table.Latencies, 2 * rings);
        List<OverlayBenchRow> rows = [];
        string picture = "";
        foreach (IOverlayBuilder builder in Chosen(options))
        {
            cancellationToken.ThrowIfCancellationRequested();
            long began = time.GetTimestamp();
            BuiltOverlay built = builder.Build(table.Latencies, rings, new Rng(options.Seed));
            TimeSpan took = time.GetElapsedTime(began);
            rows.Add(Row(builder, built, table, bound) with { Took = took });
            picture = options.IsDrawn ? OverlayPicture.Draw(table, built.Graph) : "";
        }

        IReadOnlyList<OverlayChurnRow> churn = nodes < 20 || rows[^1].Builder != "search" ? []
            : new OverlayChurn(table.Latencies, rings, time).Run(options.Steps, options.Seed);
        return new OverlayBenchReport(nodes, rings, bound, read.Repaired, rows, churn, picture);
    }

    // Validates the rings like an untrusted proposal before reporting them.
    private static OverlayBenchRow Row(IOverlayBuilder builder, BuiltOverlay built, LatencyTable table, int bound)
    {
        OverlayDiameter worst = built.Graph.Diameter();
        string? problem = built.Rings is { } rings
            ? RingProposal.Of(0, rings, table.Latencies, bound).Validate(0, rings.Count, table.Latencies, bound)
            : null;
        Invariant.That(problem is null, problem ?? "");
        return new OverlayBenchRow(
            builder.Name, builder.Description, worst.Latency, (double)worst.Latency / bound, built.Graph.MaxDegree,
            [.. worst.Path.Select(node => table.Names[node])], built.Rings?.Fingerprint().ToString() ?? "",
            TimeSpan.Zero);
    }

    private static IEnumerable<IOverlayBuilder> Chosen(OverlayBenchOptions options)
    {
        RequireRange("steps", options.Steps, 0, 100_000_000);
        if (options.Builders.Except(Builders).FirstOrDefault() is { } unknown)
        {
            throw new FormatException(
                $"There is no builder '{Printable.Of(unknown, 40)}'; there are {string.Join(", ", Builders)}.");
        }

        return OverlayBuilders.All(options.Steps)
            .Where(builder => options.Builders.Count == 0 || options.Builders.Contains(builder.Name));
    }

    private static int RequireRange(string what, int value, int min, int max) => value >= min && value <= max
        ? value
        : throw new FormatException($"{value} {what} is out of range; use a number from {min} to {max}.");
}
