using System.Globalization;

namespace Swarm.Simulation.Runs;

/// <summary>
/// Runs ranges of seeds until the requested number of schedules is reached. Each finished range is appended to a file,
/// so the run can be stopped and resumed.
/// </summary>
internal static class LongCommand
{
    private static readonly string[] s_options =
        ["--file", "--from", "--schedules", "--range", "--jobs", "--minutes", "--real-every"];

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, [], s_options);
        string file = arguments.Text("--file", "schedules.jsonl");
        ulong range = (ulong)arguments.Number("--range", 500);
        long wanted = arguments.Number("--schedules", 100_000);
        DateTimeOffset end = TimeProvider.System.GetUtcNow().AddMinutes(arguments.Number("--minutes", 1_000_000));
        List<SimulationTotals> done =
            File.Exists(file) ? [.. File.ReadLines(file).Select(SimulationTotals.OfLine)] : [];
        for (ulong from = (ulong)arguments.Number("--from", 1);
            done.Sum(totals => totals.Schedules) < wanted && TimeProvider.System.GetUtcNow() < end;
            from += range)
        {
            if (done.Exists(totals => totals.From == from && totals.Next == from + range))
            {
                continue;
            }

            SimulationTotals totals = new() { From = from, Next = from };
            SeedRunner runs = new(new SimOptions { Scale = SimScale.Schedule }, totals, write)
            {
                RealEvery = (ulong)arguments.Number("--real-every", 200),
            };
            runs.Run(from + range, TimeSpan.MaxValue, (int)arguments.Number("--jobs", 2), stopsAtFailure: false);
            File.AppendAllText(file, totals.ToLine() + "\n");
            done.Add(totals);
            write(Line(totals, done.Sum(other => other.Schedules)));
        }

        SimulationTotals all = new() { From = ulong.MaxValue };
        done.ForEach(all.Add);
        write(all.ToString());
        return all.Failures.Count == 0 ? 0 : 1;
    }

    private static string Line(SimulationTotals totals, long total) => string.Create(
        CultureInfo.InvariantCulture,
        $"seeds {totals.From}-{totals.Next - 1}: {totals.Schedules} schedules, {totals.Short} shorter, "
        + $"{totals.Failures.Count} failed, {totals.Steps} steps, {totals.Schedules / totals.Seconds:F1} schedules/s; "
        + $"{total} schedules in all");
}
