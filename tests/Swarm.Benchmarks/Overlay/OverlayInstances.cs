using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Matrices;

namespace Swarm.Benchmarks.Overlay;

/// <summary>The instances of the table: those of the DGRO paper, and any available measured matrices.</summary>
internal static class OverlayInstances
{
    private static readonly LatencyFileFormat s_oneWay = new(IsRoundTrip: false, AllowsRepair: true);
    private static readonly LatencyFileFormat s_roundTrip = new(IsRoundTrip: true, AllowsRepair: true);

    /// <summary>All instances.</summary>
    /// <param name="folder">Where the measured matrices are; null if there are none.</param>
    internal static IEnumerable<OverlayInstance> All(string? folder)
    {
        (string name, LatencyTable sites) = Sites(folder);
        yield return OfSites(102, 6, [(1_000, 1.005, 1), (10_000, 1.0, 1)]);
        yield return OfSites(204, 7, [(5_000, 1.005, 2), (20_000, 1.0, 2)]);
        yield return OfSites(510, 8, [(10_000, 1.03, 1), (60_000, 1.01, 5)]);
        yield return OfSites(1003, 9, [(8_000, 1.05, 2), (100_000, 1.02, 15)]);
        yield return OfSites(102, 2, [(20_000, 1.05, 1)]);
        yield return OfSites(510, 2, [(4_000, 1.15, 1), (40_000, 1.12, 14)]);
        yield return OfUniform("uniform20", "uniform 1..10, N=20, degree 4", 20, 2, (1, 10), 10, [(10_000, 5.9, 0.1)]);
        yield return OfUniform("uniform456", "{4,5,6}, N=100, degree 6", 100, 3, (4, 6), 5, [(5_000, 16, 0.5)]);
        yield return OfUniform(
            "uniform500", "uniform 1..10, N=500, degree 8", 500, 4, (1, 10), 2, [(5_000, 5, 1), (50_000, 4, 15)]);
        if (Read(folder, "planetlab490_rtt_ms.csv", s_roundTrip) is { } planetLab)
        {
            yield return OfFile("planetlab", "PlanetLab N=490 K=8", 8, planetLab);
            yield return OfFile("planetlab_k2", "PlanetLab N=490 K=2", 2, planetLab);
        }

        if (Read(folder, "seattle99_rtt_ms.csv", s_roundTrip) is { } seattle)
        {
            yield return OfFile("seattle", "Seattle N=99 K=6", 6, seattle);
            yield return OfFile("seattle_k2", "Seattle N=99 K=2", 2, seattle);
        }

        OverlayInstance OfSites(int nodes, int rings, IReadOnlyList<(int, double, double)> budgets) =>
            new($"{name}{nodes}_k{rings}", $"{name} N={nodes} K={rings}", rings, 3,
                seed => LatencySampler.Resize(sites, nodes, new Rng(seed)).Latencies)
            {
                Budgets = budgets,
            };
    }

    /// <summary>
    /// The seventeen sites: FABRIC's measurements if available, otherwise latencies derived from geography.
    /// </summary>
    internal static (string Name, LatencyTable Table) Sites(string? folder) =>
        Read(folder, "fabric17_oneway_ms.csv", s_oneWay) is { } measured
            ? ("FABRIC", measured)
            : ("sites", Read("docs", "seventeen-sites.csv", s_oneWay)
                ?? throw new FileNotFoundException("docs/seventeen-sites.csv is missing: run this through ./bench.sh"));

    private static OverlayInstance OfUniform(
        string name, string title, int nodes, int rings, (int Least, int Most) weights, int draws,
        IReadOnlyList<(int, double, double)> budgets) => new(name, title, rings, draws, seed =>
        {
            Rng rng = new(seed);
            return new LatencyMatrix(
                nodes, (_, _) => weights.Least + (int)rng.Below(weights.Most - weights.Least + 1));
        })
        {
            Budgets = budgets,
            IsAbsolute = true,
        };

    private static OverlayInstance OfFile(string name, string title, int rings, LatencyTable table) =>
        new(name, title, rings, 1, _ => table.Latencies)
        {
            Budgets = [(2_000, double.NaN, double.NaN), (20_000, double.NaN, double.NaN)],
        };

    private static LatencyTable? Read(string? folder, string file, LatencyFileFormat format)
    {
        if (folder is null || !File.Exists(Path.Combine(folder, file)))
        {
            return null;
        }

        using StreamReader text = File.OpenText(Path.Combine(folder, file));
        return LatencyFile.Read(text, format);
    }
}
