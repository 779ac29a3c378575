using System.Globalization;
using Swarm.Benchmarks;
using Swarm.Benchmarks.Activities;
using Swarm.Benchmarks.Analysis;
using Swarm.Benchmarks.Archive;
using Swarm.Benchmarks.Core;
using Swarm.Benchmarks.Distance;
using Swarm.Benchmarks.Lab;
using Swarm.Benchmarks.Learning;
using Swarm.Benchmarks.Objectives;
using Swarm.Benchmarks.Overlay;
using Swarm.Benchmarks.Pegasus;
using Swarm.Benchmarks.Policies;
using Swarm.Benchmarks.Prediction;
using Swarm.Benchmarks.Selection;
using Swarm.Benchmarks.Sites;
using Swarm.Benchmarks.Workers;
using Swarm.Simulation.FaultScenarios;

// NAME [--json FILE]: runs a group of benchmarks, prints its table and writes every metric as flat JSON.
// activities, archive, distance, lab, objectives, selection, sites and workers --only PART,...: only such parts.
// lab --agents N: the number of agents (default 30).
// overlay --data FOLDER: also use the measured latencies in a folder.
// learn UPDATES: trains the overlay builder dgro-dqn (docs/design/overlay.md).
if (args is ["learn", string count] && long.TryParse(count, CultureInfo.InvariantCulture, out long updates))
{
    LearnCommand.Run(updates);
    return 0;
}

string[][] options = [.. args.Skip(1).Chunk(2)];
string? OptionOf(string name) => options.FirstOrDefault(option => option[0] == name)?[^1];
string? file = OptionOf("--json");
string[] only = (OptionOf("--only") ?? "").Split(',');
SortedDictionary<string, (string Help, Func<BenchmarkReport, CancellationToken, Task> Run)> groups = new()
{
    ["activities"] = ("real daemons: activities/s, overhead, latency, memory, against Ray, Parsl, Dask and others",
        (figures, ct) => ActivitiesBenchmark.RunAsync(part => only.Any(part.StartsWith), figures, ct)),
    ["analysis"] = ("failure analysis and statistics of 100,000 activities", AnalysisBenchmark.RunAsync),
    ["archive"] = ("real daemons: memory, restart and join after 10,000,000 activities or 100,000 campaigns",
        (figures, ct) => ArchiveBenchmark.RunAsync(part => only.Any(part.StartsWith), figures, ct)),
    ["core"] = ("the core alone: steps/s, bytes per step, votes and rounds/s, codecs", (figures, _) =>
    {
        CoreBenchmark.Run(figures);
        return Task.CompletedTask;
    }
    ),
    ["distance"] = ("real daemons: every bulk path at round trips of 0 and 100 ms, against plain TCP; needs root",
        (figures, ct) => DistanceBenchmark.RunAsync(part => only.Any(part.StartsWith), figures, ct)),
    ["expansion"] = ("growing the graph of a dynamic campaign", ExpansionBenchmark.RunAsync),
    ["lab"] = ("30 real daemons at 17 sites on three continents: rings, gossip, crashes, traffic",
        (figures, ct) => LabBenchmark.RunAsync(
            part => only.Any(part.Contains), int.Parse(OptionOf("--agents") ?? "30"), figures, ct)),
    ["objectives"] = ("virtual time: the weighted policy against FCFS, SJF and OR-Tools on 256 nodes, and the bandit",
        (figures, ct) => ObjectivesBenchmark.RunAsync(part => only.Any(part.Contains), figures, ct)),
    ["overlay"] = ("how near the rings come to the lower bound, against published ones; --data FOLDER for measured",
        (figures, ct) =>
        {
            OverlayBenchmark.Run(figures, OptionOf("--data"), ct);
            return Task.CompletedTask;
        }
    ),
    ["pegasus"] = ("time and memory to accept a Pegasus workflow of 100,000 jobs", PegasusBenchmark.RunAsync),
    ["policies"] = ("makespans in virtual time: our agents against every other policy on the same workflows",
        PoliciesBenchmark.RunAsync),
    ["prediction"] = ("the error of predicted run times, memory and ends, on real tools and the example campaigns",
        PredictionBenchmark.RunAsync),
    ["selection"] = ("agreement alone: decisions/s against cryptography alone; ours and SWARM+ under the same faults",
        (figures, ct) => SelectionBenchmark.RunAsync(part => only.Any(part.Contains), figures, ct)),
    ["disasters"] =
        ("virtual time: crashes, Byzantine members, loss, latency and pauses, fully checked", (figures, _) =>
    {
        FaultScenarioCommand.Measure(figures.Add, figures.WriteLine);
        return Task.CompletedTask;
    }
    ),
    ["sites"] = ("data between agents against rsync and what the machine can do",
        (figures, ct) => SitesBenchmark.RunAsync(part => only.Any(part.Contains), figures, ct)),
    ["triggers"] = ("a real daemon: from a marker file to the first program, among 200,000 files",
        TriggerBenchmark.RunAsync),
    ["workers"] = ("256 real workers against Parsl, 5,000 simulated ones, and a study of 945 campaigns",
        (figures, ct) => WorkersBenchmark.RunAsync(part => only.Any(part.StartsWith), figures, ct)),
};

if (args.Length == 0)
{
    foreach ((string name, (string description, _)) in groups)
    {
        Console.WriteLine($"{name,-12} {description}");
    }

    return 0;
}

bool AreKnown() => options.All(
    option => option is ["--json", _]
        || (option is ["--only", _] && args[0]
            is "activities" or "archive" or "distance" or "lab" or "objectives" or "selection" or "sites" or "workers")
        || (option is ["--data", _] && args[0] == "overlay")
        || (option is ["--agents", var count] && args[0] == "lab" && int.TryParse(count, out int wanted)
            && wanted > 3));
if (!groups.TryGetValue(args[0], out (string Help, Func<BenchmarkReport, CancellationToken, Task> Run) group)
    || !AreKnown())
{
    Console.Error.WriteLine(
        $"usage: bench.sh {string.Join('|', groups.Keys)} [--json FILE]; "
        + "activities, archive, distance, lab, objectives, selection, sites and workers have --only PART,..., "
        + "overlay --data FOLDER and lab --agents N too");
    return 2;
}

BenchmarkReport all = new(Console.Out);
using CancellationTokenSource interrupted = new();
Console.CancelKeyPress += (_, key) =>
{
    key.Cancel = true;
    interrupted.Cancel();
};
try
{
    await group.Run(all, interrupted.Token);
}
catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
{
    return 130;
}
finally
{
    if (file is not null)
    {
        await File.WriteAllTextAsync(file, all.ToJson());
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{all.Count} figures in {file}"));
    }
}

if (all.Count + all.Missed == 0)
{
    Console.Error.WriteLine($"no part name contains {string.Join(" or ", only)}");
    return 2;
}

return all.Missed == 0 ? 0 : 1;
