using System.Diagnostics;
using System.Globalization;
using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Pegasus;

/// <summary>
/// Measures how long a real agent takes to accept a Pegasus workflow of 100,000 jobs, and the memory.
/// </summary>
internal static class PegasusBenchmark
{
    private const int Jobs = 100_000;
    private const int Width = 10_000;
    private const int Trials = 3;
    private const double MiB = 1 << 20;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("swb-");
        try
        {
            string file = Write(folder.FullName);
            figures.Add("pegasus.file", new FileInfo(file).Length / MiB, "MiB");
            List<double[]> trials = [];
            for (int i = 0; i < Trials; i++)
            {
                trials.Add(await SubmitAsync(file, ct));
            }

            (string Name, string Unit)[] columns =
            [
                ("accepted", "s"), ("command.cpu", "s"), ("agent.cpu", "s"),
                ("command.memory", "MiB"), ("agent.memory", "MiB"),
            ];
            foreach ((int column, (string name, string unit)) in columns.Index())
            {
                figures.Add($"pegasus.{name}", BenchmarkReport.Median([.. trials.Select(one => one[column])]), unit);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<double[]> SubmitAsync(string file, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        string usage = file + ".time";
        double idleSeconds = swarm.CpuSeconds();
        using Process command = Process.Start(
            "/usr/bin/time",
            [
                "-f", "%e %U %S %M", "-o", usage, BenchSwarm.Program(),
                "campaign", "run", file, "--detach", "--strict", "--agent", swarm.SocketOf("a0"),
            ]);
        await command.WaitForExitAsync(ct);
        double agentSeconds = swarm.CpuSeconds() - idleSeconds;
        double agentBytes = ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM");
        if (command.ExitCode != 0 || (await swarm.Client.ListCampaignsAsync(1, ct)) is not [{ Activities: Jobs }])
        {
            throw new InvalidOperationException($"the workflow was not accepted (exit code {command.ExitCode})");
        }

        string[] fields = (await File.ReadAllTextAsync(usage, ct)).Split(' ');
        double[] used = [.. fields.Select(one => double.Parse(one, CultureInfo.InvariantCulture))];
        return [used[0], used[1] + used[2], agentSeconds, used[3] / 1024, agentBytes / MiB];
    }

    // Chains of ten jobs, each with an input, an output and an explicit parent, as the Python API lays them out.
    private static string Write(string folder)
    {
        string path = Path.Combine(folder, "workflow.yml");
        File.WriteAllText(Path.Combine(folder, "input.txt"), "text\n");
        using StreamWriter file = new(path);
        file.WriteLine("""
            pegasus: 5.0.4
            name: large
            replicaCatalog: {replicas: [{lfn: input.txt, pfns: [{site: local, pfn: input.txt}]}]}
            transformationCatalog: {transformations: [{name: copy, sites: [{name: condorpool, pfn: /bin/cp}]}]}
            jobs:
            """);
        for (int job = 0; job < Jobs; job++)
        {
            string input = job < Width ? "input.txt" : $"file{job - Width}.txt";
            file.WriteLine($"""
                - type: job
                  name: copy
                  id: ID{job:D7}
                  arguments:
                  - {input}
                  - file{job}.txt
                  uses:
                  - lfn: {input}
                    type: input
                  - lfn: file{job}.txt
                    type: output
                    stageOut: {(job < Jobs - Width ? "false" : "true")}
                    registerReplica: true
                """);
        }

        file.WriteLine("jobDependencies:");
        for (int job = 0; job < Jobs - Width; job++)
        {
            file.WriteLine($"- id: ID{job:D7}\n  children:\n  - ID{job + Width:D7}");
        }

        return path;
    }
}
