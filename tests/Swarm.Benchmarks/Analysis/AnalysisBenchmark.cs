using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Model;

namespace Swarm.Benchmarks.Analysis;

/// <summary>Times the analysis and the statistics of synthetic campaigns, without the transfer from an agent.</summary>
internal static class AnalysisBenchmark
{
    private const int Activities = 100_000;
    private const int Agents = 50;
    private const int Repeats = 5;

    internal static Task RunAsync(BenchmarkReport report, CancellationToken cancellationToken)
    {
        foreach ((string name, int stages, double failing) in
            new[] { ("all_failed", 1, 1.0), ("some_failed", 10, 0.01), ("completed", 10, 0.0) })
        {
            cancellationToken.ThrowIfCancellationRequested();
            CampaignTrace trace = Build(stages, failing);
            Measure(report, $"analysis.{name}.analyze", () => CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty));
            Measure(report, $"analysis.{name}.stats", () => CampaignStatistics.Of(trace));
        }

        return Task.CompletedTask;
    }

    // A command runs once, so the first call, which includes compilation, matters most.
    private static void Measure(BenchmarkReport report, string name, Func<object> run)
    {
        double[] times = new double[Repeats];
        TimeSpan cpu = Environment.CpuUsage.TotalTime;
        for (int i = 0; i < Repeats; i++)
        {
            long start = TimeProvider.System.GetTimestamp();
            GC.KeepAlive(run());
            times[i] = TimeProvider.System.GetElapsedTime(start).TotalMilliseconds;
            cpu = i == 0 ? Environment.CpuUsage.TotalTime - cpu : cpu;
        }

        report.Add($"{name}.first", times[0], "ms");
        report.Add($"{name}.first_cpu", cpu.TotalMilliseconds, "ms");
        report.Add($"{name}.median", BenchmarkReport.Median(times), "ms");
    }

    // Each activity depends on two of the previous stage.
    private static CampaignTrace Build(int stages, double failing)
    {
        Random random = new(1);
        int width = Activities / stages;
        ActivityKind[] kinds =
            [.. Enumerable.Range(0, stages).Select(stage => new ActivityKind($"step{stage}-*", "shell"))];
        List<ActivityDefinition> activities = [];
        List<TraceChange> changes = [new(1, -1, ActivityState.Created)];
        bool[] hasCompleted = new bool[Activities];
        for (int i = 0; i < Activities; i++)
        {
            int[] parents = i < width ? [] : [i - width, (i - width) ^ 1];
            activities.Add(new ActivityDefinition($"step{i / width}-{i % width}", kinds[i / width], parents));
            long start = 1 + (i * 100_000L);
            if (!parents.All(parent => hasCompleted[parent]))
            {
                changes.Add(new TraceChange(start, i, ActivityState.Skipped) { Code = ErrorCode.Skipped });
                continue;
            }

            hasCompleted[i] = random.NextDouble() >= failing;
            long run = (long)(30e6 * Math.Exp(random.NextDouble()));
            string agent = $"agent{random.Next(Agents)}";
            changes.Add(new TraceChange(start, i, ActivityState.Assigned, 1, agent));
            changes.Add(
                new TraceChange(start + run, i, hasCompleted[i] ? ActivityState.Completed : ActivityState.Failed)
                {
                    Code = hasCompleted[i] ? ErrorCode.None : ErrorCode.ExitCode,
                    Message = hasCompleted[i] ? null : MessageOf(i, agent),
                    Figures = new RunFigures(RunMicros: run) { Usage = new ProgramUsage(run, 1 << 28) },
                });
        }

        return new CampaignTrace("bench", "bench", activities)
            .With([.. changes,
                new(changes.Max(change => change.Micros), -1,
                    failing > 0 ? ActivityState.Failed : ActivityState.Completed)]);
    }

    private static string MessageOf(int activity, string agent) =>
        "exit code 1; stderr ends:\nTraceback (most recent call last):\n  File \"step.py\", line 12, in <module>\n"
        + (activity % 2 == 0
            ? $"FileNotFoundError: [Errno 2] No such file or directory: 'sample{activity}.fq'"
            : $"ValueError: row {activity} has a negative count")
        + $"\nworkspace kept on {agent}: /data/attempts/{activity}";
}
