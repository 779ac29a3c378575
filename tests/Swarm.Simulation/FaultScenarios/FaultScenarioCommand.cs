using System.Diagnostics;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.FaultScenarios;

/// <summary>Runs the fault scenarios in virtual time and reports their metrics.</summary>
public static class FaultScenarioCommand
{
    private static readonly string[] s_options = ["--only", "--from", "--seeds"];

    /// <summary>Measures all fault scenarios.</summary>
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
        foreach ((FaultScenario scenario, int usual) in FaultScenarioList.All)
        {
            if (scenario.Name.StartsWith(only, StringComparison.Ordinal))
            {
                Stopwatch watch = Stopwatch.StartNew();
                FaultScenarioTotals sums = new();
                for (int i = 0; i < (seeds.Count > 0 ? seeds.Count : usual); i++)
                {
                    sums.Run(scenario, (ulong)(seeds.From + i), trace);
                }

                sums.Write(scenario, write);
                write($"disasters.{scenario.Name}.wall_seconds", watch.Elapsed.TotalSeconds, "s");
                sums.Violations.ForEach(onViolation);
                violations += sums.Violations.Count;
            }
        }

        return violations == 0 ? 0 : 1;
    }
}
