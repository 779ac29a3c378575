using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Swarm.Faults;

/// <summary>Runs the tests with their seeds and records the results.</summary>
internal sealed class FaultSuite(TestPrograms programs, Journal journal, string logs, TextWriter output)
{
    private static readonly JsonSerializerOptions s_indented = new() { WriteIndented = true };

    private static readonly TimeSpan s_historyTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentBag<string> _homes = [];
    private readonly Lock _gate = new();

    private volatile bool _isStopped;
    private bool _isBroken;

    /// <summary>
    /// Stops early. Kills the processes of the current runs, which then fail, clean up and are not recorded.
    /// </summary>
    internal void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _isStopped = true;
        foreach (int processId in _homes.Where(Directory.Exists).SelectMany(Processes.Naming))
        {
            Signals.Kill(processId);
        }
    }

    /// <summary>Runs what has not passed yet. Returns whether all runs passed.</summary>
    internal async Task<bool> RunAsync(IReadOnlyList<IFaultTest> tests, FaultOptions options)
    {
        long begun = Stopwatch.GetTimestamp();
        (IFaultTest Test, int Seed)[] open =
        [
            .. from seed in Enumerable.Range(options.From, options.Seeds)
               from test in tests
               where test.GetSkipReason() is null && (options.Again || !journal.HasPassed(test.Name, seed))
               select (test, seed),
        ];
        output.WriteLine($"{open.Length} runs to do, {options.Jobs} at a time");
        await Parallel.ForEachAsync(
            open.TakeWhile(_ => !_isStopped && Stopwatch.GetElapsedTime(begun) < options.Within),
            new ParallelOptions { MaxDegreeOfParallelism = options.Jobs },
            async (next, _) =>
            {
                Verdict verdict = await TryAsync(next.Test, next.Seed);
                if (!_isStopped)
                {
                    Record(verdict);
                }
            });

        PrintSummary(tests);
        if (options.Json is not null)
        {
            File.WriteAllText(options.Json, JsonSerializer.Serialize(journal.Verdicts, s_indented) + "\n");
        }

        return !_isBroken && !_isStopped;
    }

    private void Record(Verdict verdict)
    {
        lock (_gate)
        {
            journal.Append(verdict);
            _isBroken |= !verdict.Held;
            output.WriteLine(
                $"{verdict.Test} seed {verdict.Seed}: {(verdict.Held ? "held" : "BROKEN")} in {verdict.Seconds:0.0} s"
                + (verdict.Held ? "" : $"\n    {verdict.Why.ReplaceLineEndings("\n    ")}"));
        }
    }

    private async Task<Verdict> TryAsync(IFaultTest test, int seed)
    {
        long begun = Stopwatch.GetTimestamp();
        FaultRun run = new(programs, (test.Number * 1_000_000) + seed);
        _homes.Add(run.Swarm.Home.Folder);
        string why = "";
        try
        {
            await test.RunAsync(run);
            await run.VerifyAsync();
        }
        catch (Exception broken)
        {
            why = broken.ToString();
            await SaveHistoriesAsync(run);
            SaveLogs(run, Path.Combine(logs, $"{test.Name}-{seed}"), why);
        }

        try
        {
            await run.DisposeAsync();
        }
        catch (Exception broken)
        {
            why += broken;
        }

        string build = journal.Build;
        double seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        return new Verdict(test.Name, seed, build, why.Length == 0, seconds, Shorten(why), run.Figures);
    }

    // Saves the history of each campaign from the first agent that responds.
    private static async Task SaveHistoriesAsync(FaultRun run)
    {
        foreach (string id in run.Accepted)
        {
            CampaignWatcher watcher =
                run.Swarm.Watch(id, string.Join(',', run.Swarm.Agents.Select(agent => agent.Name)));
            try
            {
                await watcher.WaitForExitAsync(s_historyTimeout);
            }
            catch (TimeoutException)
            {
                // The campaign has not ended; keep its history so far.
            }

            run.Artifacts[$"{id}.story"] = watcher.Lines;
        }
    }

    // Saves the logs and artifacts needed to diagnose a failure.
    private static void SaveLogs(FaultRun run, string folder, string why)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        Directory.CreateDirectory(folder);
        File.WriteAllLines(Path.Combine(folder, "talk"), [.. run.Log.Lines, why]);
        File.WriteAllLines(Path.Combine(folder, "witness"), run.Swarm.Executions());
        foreach ((string name, IReadOnlyList<string> lines) in run.Artifacts)
        {
            File.WriteAllLines(Path.Combine(folder, name), lines);
        }

        foreach (TestAgent agent in run.Swarm.Agents)
        {
            File.WriteAllLines(Path.Combine(folder, $"{agent.Name}.log"), agent.FullLog);
            foreach (string replica in Directory.Exists(agent.StateFolder)
                ? Directory.GetDirectories(agent.StateFolder, "replica-*") : [])
            {
                File.Copy(Path.Combine(replica, "broker.log"), Path.Combine(folder, $"{agent.Name}.replica.log"), true);
            }
        }
    }

    private static string Shorten(string why) => string.Join(
        '\n', why.Split('\n').TakeWhile(line => !line.StartsWith("   at ", StringComparison.Ordinal)).Take(12));

    private void PrintSummary(IReadOnlyList<IFaultTest> tests)
    {
        output.WriteLine($"\n{"#",2}  {"test",-22} {"held",7} {"median",8}   figures (the largest of all seeds)");
        foreach (IFaultTest test in tests)
        {
            Verdict[] verdicts = [.. journal.Verdicts.Where(verdict => verdict.Test == test.Name)];
            string figures = string.Join(", ", verdicts.SelectMany(verdict => verdict.Figures)
                .GroupBy(figure => figure.Key).OrderBy(figure => figure.Key, StringComparer.Ordinal)
                .Select(figure => $"{figure.Key} {figure.Max(one => one.Value):0.###}"));
            double[] seconds = [.. verdicts.Select(verdict => verdict.Seconds).Order()];
            string rest = test.GetSkipReason() is { } reason ? $"not run: {reason}"
                : verdicts.Length == 0 ? "not run yet"
                : $"{verdicts.Count(verdict => verdict.Held),3}/{verdicts.Length,-3} "
                + $"{seconds[seconds.Length / 2],6:0.0} s   {figures}";
            output.WriteLine($"{test.Number,2}  {test.Name,-22} {rest}");
        }
    }
}
