using System.Globalization;
using Swarm.Cli.Output;
using Swarm.Overlay.Evaluation;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Overlay;

/// <summary>Formats overlays as reports.</summary>
internal static class OverlayReports
{
    /// <summary>A comparison of builders.</summary>
    internal static Report Of(OverlayBenchReport bench)
    {
        Report report = new Report()
            .Field("nodes", "nodes", Cell.Of(bench.Nodes))
            .Field("rings", "rings", Cell.Of(bench.Rings))
            .Field("boundMicros", "lower bound", Latency(bench.BoundMicros))
            .Field("mendedPairs", "pairs estimated", Cell.Count(bench.Mended))
            .Table("builders", "", Grid.Of(
                bench.Rows,
                new Column<OverlayBenchRow>("builder", "builder", row => Cell.Of(row.Builder)),
                new("diameterMicros", "diameter", row => Latency(row.DiameterMicros), IsNumber: true),
                new("ratioPermille", "ratio to bound", row => Ratio(row.Ratio), IsNumber: true),
                new("degree", "degree", row => Cell.Of(row.Degree), IsNumber: true),
                new("tookMicros", "took", row => Cell.Of(row.Took), IsNumber: true),
                new("ringHash", "rings", row => new Cell(row.Rings, row.Rings.Length > 8 ? row.Rings[..8] : "-")),
                new("path", "longest path", row => new Cell(row.Path, string.Join(" - ", row.Path)))))
            .WithQuiet(bench.Rows.Select(row => row.Builder));
        return bench.Churn.Count == 0 ? report : report.Table("churn", "after membership changes", Grid.Of(
            bench.Churn,
            new Column<OverlayChurnRow>("change", "change", row => Cell.Of(row.Change)),
            new("nodes", "nodes", row => Cell.Of(row.Nodes), IsNumber: true),
            new("atOncePermille", "before search", row => Ratio(row.AtOnce), IsNumber: true),
            new("searchedPermille", "after search", row => Ratio(row.Searched), IsNumber: true),
            new("tookMicros", "took", row => Cell.Of(row.Took), IsNumber: true)));
    }

    /// <summary>The rings of a swarm.</summary>
    internal static Report Of(OverlayReport overlay)
    {
        bool isKnown = overlay.Diameter > TimeSpan.Zero;
        bool isBound = isKnown && overlay.Bound > TimeSpan.Zero;
        Cell unknown = new(null, "-", Tone.Faint);
        string state = overlay.Generation > 0 ? "agreed"
            : isKnown ? "carried over from an earlier view" : "derived from names until latencies are known";
        return new Report()
            .Field("epoch", "view", Cell.Of(overlay.Epoch))
            .Field("generation", "rings", new Cell(overlay.Generation, state))
            .Field("members", "members", Cell.Of(overlay.Members.Count))
            .Field("degree", "neighbours", new Cell((long)overlay.Degree, $"at most {overlay.Degree}"))
            .Field("diameterMicros", "diameter", isKnown ? Latency(overlay.Diameter) : unknown)
            .Field("boundMicros", "lower bound", isBound ? Latency(overlay.Bound) : unknown)
            .Field("ratioPermille", "ratio to bound", isBound ? Ratio(overlay.Diameter / overlay.Bound) : unknown)
            .Field("path", "longest path", new Cell(overlay.Path, string.Join(" - ", overlay.Path)))
            .Field("ringHash", "fingerprint", Cell.Of(overlay.Fingerprint))
            .Table("rings", "", Grid.Of(
                overlay.Rings.Select((ring, index) => (Index: index, Ring: ring)).ToArray(),
                new Column<(int Index, OverlayRing Ring)>(
                    "ring", "ring", row => Cell.Of(row.Index + 1), IsNumber: true),
                new("lengthMicros", "length", row => Cell.Of(
                    row.Ring.Latencies.Aggregate(TimeSpan.Zero, (sum, link) => sum + link)), IsNumber: true),
                new("members", "members", row => new Cell(row.Ring.Members, string.Join(" ", row.Ring.Members)))))
            .WithQuiet([overlay.Fingerprint]);
    }

    private static Cell Latency(TimeSpan span) => Latency((int)span.TotalMicroseconds);

    private static Cell Latency(int micros) =>
        new((long)micros, string.Create(CultureInfo.InvariantCulture, $"{micros / 1000.0:0.0} ms"));

    private static Cell Ratio(double ratio) => new(
        (long)Math.Round(ratio * 1000), ratio.ToString("0.000", CultureInfo.InvariantCulture));
}
