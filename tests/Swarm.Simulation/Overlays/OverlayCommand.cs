using System.Diagnostics;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Overlays;

/// <summary>Measures ring agreement in swarms of several sizes, in virtual time.</summary>
public static class OverlayCommand
{
    // Larger swarms take minutes to form.
    private const int MostInFull = 200;

    private static readonly string[] s_options = ["--agents", "--seed"];

    /// <summary>Measures one size, with all proposers alive and with only one.</summary>
    /// <param name="agents">The number of agents.</param>
    /// <param name="seed">The random seed.</param>
    /// <param name="write">Receives each metric's name, value and unit.</param>
    public static void Measure(int agents, ulong seed, Action<string, double, string> write)
    {
        Stopwatch watch = Stopwatch.StartNew();
        bool isBrief = agents > MostInFull;
        string name = $"overlay.live{agents}";
        OverlayFigures all = new OverlayRun(seed, agents) { IsBrief = isBrief }.Run();
        write($"{name}.measured_s", all.MeasuredMicros / 1e6, "s until enough had reported their latencies");
        write($"{name}.agreed_s", all.AgreedMicros / 1e6, "s from there until all use the same rings");
        write($"{name}.diameter_ms", all.DiameterMicros / 1e3, "ms");
        write($"{name}.ratio", (double)all.DiameterMicros / all.BoundMicros, "to the lower bound");
        write($"{name}.true_ms", all.TrueMicros / 1e3, "ms at true latencies");
        write($"{name}.by_names_ms", all.InitialMicros / 1e3, "ms at true latencies, of the initial rings");
        write($"{name}.wall_seconds", watch.Elapsed.TotalSeconds, "s");
        OverlayFigures few = new OverlayRun(seed, agents) { DeadProposers = 2, IsBrief = true }.Run();
        write($"{name}.agreed_by_one_s", few.AgreedMicros / 1e6, "s when two of three proposers die");
        if (!isBrief)
        {
            write($"{name}.bytes", all.BytesPerSecond, "bytes/s sent by an agent in the first minute");
            write($"{name}.told_bytes", all.ControlBytesPerSecond, "bytes/s of that without heartbeats");
            write($"{name}.news_ratio", all.Broadcasts.Max(gossip => (double)gossip.TookMicros / gossip.FarthestMicros),
                "gossip time over the longest ring path");
            OverlayFigures fewer = new OverlayRun(seed, agents) { Deaths = agents / 10 }.Run();
            write($"{name}.carried_over_ratio", (double)fewer.InitialMicros / fewer.TrueMicros,
                "when a tenth has died");
            OverlayFigures more = new OverlayRun(seed, agents) { Joins = agents / 10 }.Run();
            write($"{name}.joined_ratio", (double)more.InitialMicros / more.TrueMicros, "when a tenth has joined");
        }
    }

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, [], s_options);
        Measure(
            (int)arguments.Number("--agents", 100),
            (ulong)arguments.Number("--seed", 1),
            (name, value, unit) => write($"{name,-40} {value,12:0.###} {unit}"));
        return 0;
    }
}
