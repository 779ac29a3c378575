using System.Diagnostics;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Disasters;

/// <summary>Runs the disaster scenarios in virtual time and reports their metrics.</summary>
public static class DisasterCommand
{
    private static readonly string[] s_options = ["--only", "--from", "--seeds"];

    /// <summary>Measures all disasters.</summary>
    /// <param name="write">Receives each metric's name, value and unit.</param>
    /// <param name="onViolation">Receives each invariant violation.</param>
    public static void Measure(Action<string, double, string> write, Action<string> onViolation) =>
        Measure("", (1, 0), null, write, onViolation);

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, ["--trace"], s_options);
        return Measure(
            arguments.Text("--only", ""),
            ((int)arguments.Number("--from", 1), (int)arguments.Number("--seeds", 0)),
            arguments.Has("--trace") ? write : null,
            (name, value, unit) => write($"{name,-60} {value,12:0.##} {unit}"),
            write);
    }

    private static int Measure(
        string only,
        (int From, int Count) seeds,
        Action<string>? trace,
        Action<string, double, string> write,
        Action<string> onViolation)
    {
        int violations = 0;
        foreach ((Disaster disaster, int usual) in DisasterList.All)
        {
            if (disaster.Name.StartsWith(only, StringComparison.Ordinal))
            {
                Stopwatch watch = Stopwatch.StartNew();
                DisasterTotals sums = new();
                for (int i = 0; i < (seeds.Count > 0 ? seeds.Count : usual); i++)
                {
                    sums.Run(disaster, (ulong)(seeds.From + i), trace);
                }

                sums.Write(disaster, write);
                write($"disasters.{disaster.Name}.wall_seconds", watch.Elapsed.TotalSeconds, "s");
                sums.Violations.ForEach(onViolation);
                violations += sums.Violations.Count;
            }
        }

        return violations == 0 ? 0 : 1;
    }
}
