using Swarm.Sdk.Formats;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Policies;

/// <summary>
/// Compares the makespans of production cores and every other policy on the same workflows, in virtual time.
/// </summary>
internal static class PoliciesBenchmark
{
    private const int Seeds = 5;

    /// <summary>Fewer seeds for recorded workflows, where only the agents' randomness varies.</summary>
    private const int FileSeeds = 3;

    private const int Tasks = 200;
    private const int Agents = 10;
    private const ulong FleetSeed = 5;
    private const double TaskSeconds = 10;

    /// <summary>If set, only the sets with this name prefix run.</summary>
    private const string PartVariable = "SWARM_BENCH_SETS";

    /// <summary>A folder of WfFormat files to run in addition to the generated workflows.</summary>
    private const string FolderVariable = "SWARM_BENCH_WORKFLOWS";

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken cancellationToken)
    {
        PolicyTable table = new(figures);
        string part = Environment.GetEnvironmentVariable(PartVariable) ?? "";
        foreach ((string name, StudyCase one) in Cases().Concat(Recorded())
            .Where(set => set.Name.StartsWith(part, StringComparison.Ordinal)))
        {
            PolicyRow row = new(name);
            int seeds = one.Recorded is null ? Seeds : FileSeeds;
            for (int seed = 1; seed <= seeds; seed++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                await row.MeasureAsync(one, (ulong)seed);
            }

            table.Add(row);
        }

        table.Conclude();
        if (part.Length == 0)
        {
            await FailingShare.MeasureAsync(figures);
        }
    }

    private static IEnumerable<(string Name, StudyCase Case)> Cases()
    {
        Fleet equal = Fleet.Equal(Agents, 4);
        Fleet mixed = Fleet.Mixed(Agents, FleetSeed);
        Fleet skewed = Fleet.Skewed(Agents, FleetSeed);
        (string Load, double Megabytes, int Error, Fleet Fleet)[] settings =
        [
            ("compute", 1, 0, equal), ("compute", 1, 0, mixed), ("compute", 1, 0, skewed),
            ("guessed", 1, 500, mixed), ("data", 100, 0, equal), ("data", 100, 0, skewed),
        ];
        foreach ((string load, double megabytes, int error, Fleet fleet) in settings)
        {
            foreach (string shape in Workflows.Shapes)
            {
                WorkflowLoad drawn = new(TaskSeconds, megabytes * 1e6);
                yield return ($"{load}.{fleet.Name}.{shape}", new StudyCase(shape, Tasks, drawn, fleet, error));
            }
        }
    }

    private static IEnumerable<(string Name, StudyCase Case)> Recorded()
    {
        if (Environment.GetEnvironmentVariable(FolderVariable) is not { Length: > 0 } folder)
        {
            yield break;
        }

        string[] files = [.. Directory.EnumerateFiles(folder, "*.json").Order(StringComparer.Ordinal)];
        foreach (Fleet fleet in new[] { Fleet.Mixed(Agents, FleetSeed), Fleet.Skewed(Agents, FleetSeed) })
        {
            foreach (string file in files)
            {
                WfInstance instance = WfFormatImporter.Read(File.ReadAllBytes(file));
                yield return (
                    $"file.{fleet.Name}.{Path.GetFileNameWithoutExtension(file)}",
                    new StudyCase("", 0, new WorkflowLoad(0, 0), fleet) { Recorded = instance });
            }
        }
    }
}
