using System.Diagnostics;
using Swarm.Analysis.Client;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Prediction;

/// <summary>
/// Runs example campaigns repeatedly on one real agent, with varying arguments if they take any, and compares every run
/// after the first with what the agent had predicted from the earlier ones before it was submitted.
/// </summary>
internal static class PredictionBenchmark
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private static readonly (string Name, string[] Runs)[] s_campaigns =
    [
        ("variant-calling", [.. new[] { 6, 5, 8, 6, 7, 4, 8, 5, 7, 6 }.Select(chunks => $"--chunks {chunks}")]),
        ("sample-sheet", [.. Enumerable.Repeat("", 10)]),
    ];

    internal static async Task RunAsync(BenchmarkReport report, CancellationToken cancellationToken)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(
            1, cancellationToken, ("SWARM_ALIASES__0", "instrument"), ("SWARM_ALIASES__1", "hpc"),
            ("SWARM_ALIASES__2", "repository"));
        await InputSizeBenchmark.RunAsync(swarm, report, cancellationToken);
        foreach ((string name, string[] runs) in s_campaigns)
        {
            PredictionErrors errors = new();
            Predictions? before = null;
            foreach (string arguments in runs)
            {
                if (await RunCampaignAsync(swarm, name, arguments, cancellationToken) is { } failure)
                {
                    report.ReportFailure(name, failure);
                    errors = new PredictionErrors();
                    break;
                }

                CampaignTrace trace = await swarm.Client.ReadTraceAsync("last", cancellationToken);
                if (before is not null)
                {
                    errors.Add(trace, before);
                }

                before = await swarm.Client.ReadPredictionsAsync(trace, cancellationToken);
            }

            errors.WriteTo(report, $"prediction.{name}");
        }
    }

    // Returns why it failed, or null.
    private static async Task<string?> RunCampaignAsync(
        BenchSwarm swarm, string name, string arguments, CancellationToken cancellationToken)
    {
        string file = Path.GetFullPath($"../../../../campaigns/{name}/campaign.cs", AppContext.BaseDirectory);
        string[] command =
            ["campaign", "run", file, "--agent", swarm.SocketOf("a0"), "--",
                .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        using Process run = Process.Start(
            new ProcessStartInfo(BenchSwarm.Program(), command)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        try
        {
            string[] text = await Task.WhenAll(
                run.StandardOutput.ReadToEndAsync(cancellationToken),
                run.StandardError.ReadToEndAsync(cancellationToken))
                .WaitAsync(s_limit, cancellationToken);
            await run.WaitForExitAsync(cancellationToken);
            return run.ExitCode == 0 ? null : $"exit code {run.ExitCode}: {string.Concat(text)}";
        }
        finally
        {
            run.Kill(entireProcessTree: true);
        }
    }
}
