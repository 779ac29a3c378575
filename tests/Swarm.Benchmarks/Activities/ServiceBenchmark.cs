using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>The calls of Python services on two new agents, against the same work in Dask, Ray and Bluesky.</summary>
internal static class ServiceBenchmark
{
    private const int Trials = 3;
    private const int WarmUp = 2;

    // Its arguments are the interpreter, the file for the times, and each workload with its count.
    private const string Program = """
        using Swarm.Sdk;
        var c = new Campaign("bench");
        Action<Activity> python = step => step.With("python", args[0]);
        var here = c.Service("here").Python("actors.py:Counter").On("a0").Configure(python);
        var there = c.Service("there").Python("actors.py:Counter").On("a1").Configure(python);
        var scope = c.Service("scope").Python("actors.py:Scope").On("a0").Configure(python);
        await c.Step("ready").Call(scope, "measure", -1);
        int steps = 0;
        foreach (string[] pair in args[2..].Chunk(2))
        {
            var (name, count, clock) = (pair[0], int.Parse(pair[1]), System.Diagnostics.Stopwatch.StartNew());
            StepBuilder Next() => c.Step(name, steps++);
            for (int i = 0; i < count; i++)
            {
                if (name == "sent" && i < count - 1) { _ = Next().Call<int>(here, "add", 1); }
                else if (name is "sent" or "awaited") { await Next().Call<int>(here, "add", 1); }
                else if (name == "point") { await Next().Call<double>(scope, "measure", i).AtMostOnce(); }
                else if (name == "array")
                {
                    var array = Next().Call<double[]>(here, "make", steps);
                    await Next().Call<double>(there, "last", array);
                }
            }

            if (name == "map")
            {
                await Next().Map<int>(Enumerable.Range(0, count), "actors.py:increment").Configure(python);
            }

            File.AppendAllText(args[1], $"{clock.Elapsed.TotalSeconds}\n");
        }
        """;

    private static readonly (string Name, int Count, string Peer)[] s_workloads =
    [
        ("awaited", 1_000, "dask"), ("array", 3, "dask"), ("sent", 2_000, "ray"), ("map", 20_000, "ray"),
        ("point", 500, "bluesky"),
    ];

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("two new agents and new peers, in turns");
        List<(string Name, double Millis)> times = [];
        for (int trial = 0; trial < Trials; trial++)
        {
            times.AddRange(await MeasureSwarmAsync(ct));
            foreach (var workloads in s_workloads.GroupBy(one => one.Peer))
            {
                await using PythonPeer peer = await PythonPeer.StartAsync(workloads.Key, "actors.py", ct);
                foreach ((string name, int count, string system) in workloads)
                {
                    await peer.RunAsync(name, WarmUp, ct);
                    times.Add(($"{name}.{system}", 1000 * await peer.RunAsync(name, count, ct) / count));
                }
            }
        }

        foreach (IGrouping<string, double> one in times.ToLookup(one => one.Name, one => one.Millis))
        {
            figures.Add($"services.{one.Key}", BenchmarkReport.Median([.. one]), "ms each");
        }
    }

    private static async Task<IEnumerable<(string, double)>> MeasureSwarmAsync(CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(2, ct);
        (string file, string times) = (Path.Combine(swarm.Folder, "bench.cs"), Path.Combine(swarm.Folder, "times"));
        await File.WriteAllTextAsync(file, Program, ct);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "actors.py"), Path.Combine(swarm.Folder, "actors.py"));
        await swarm.CommandAsync(
            [
                "campaign", "run", file, Path.Combine(PythonPeer.Tools, "python"), times,
                .. s_workloads.SelectMany(one => new[] { one.Name, $"{WarmUp}", one.Name, $"{one.Count}" }),
            ],
            ct);
        return s_workloads.Zip(
            (await File.ReadAllLinesAsync(times, ct)).Chunk(2),
            (one, lines) =>
                ($"{one.Name}.swarm", 1000 * double.Parse(lines[1], CultureInfo.InvariantCulture) / one.Count));
    }
}
