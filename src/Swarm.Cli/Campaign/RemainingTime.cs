using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>
/// Estimates when a running campaign ends, from its own runs and those of its owner's earlier campaigns, and notices
/// the attempts that are far behind their prediction.
/// </summary>
internal sealed class RemainingTime(SwarmClient client, string campaign, TimeProvider time)
{
    // Estimating a large campaign takes at most a twentieth of the time.
    private const int PauseFactor = 20;

    // A report does not wait longer for an estimate.
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(2);

    private readonly HashSet<ActivityKind> _reported = [];
    private CampaignTrace? _trace;

    /// <summary>Receives a message on the first straggler of each step, while it runs.</summary>
    internal Action<string>? OnStraggler { get; init; }

    /// <summary>The time left and the end, as text; null if the end is unknown or less than a second away.</summary>
    internal static string? Describe(DateTimeOffset? end, DateTimeOffset now) =>
        end - now is { TotalSeconds: >= 1 } left
        ? $"about {Quantities.Duration(TimeSpan.FromSeconds(Math.Round(left.TotalSeconds)))} left, until "
            + $"{end!.Value.ToLocalTime():HH:mm}"
        : null;

    /// <summary>Adds the expected end to a campaign's report.</summary>
    internal static async Task AddToAsync(
        Report report, SwarmClient client, CampaignSummary summary, TimeProvider time,
        CancellationToken cancellationToken)
    {
        DateTimeOffset? end = null;
        if (!summary.State.IsFinal() && !summary.IsOpen)
        {
            using CancellationTokenSource limit = new(s_limit, time);
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            (end, _) = await new RemainingTime(client, summary.Id, time).EstimateAsync(either.Token);
            cancellationToken.ThrowIfCancellationRequested();
        }

        report.Field(
            "expectedEndMicros", "estimate", new Cell(Cell.Of(end).Value, Describe(end, time.GetUtcNow()) ?? ""));
    }

    /// <summary>Reports the expected end at an interval. It returns normally when it is canceled.</summary>
    internal async Task KeepEstimatingAsync(
        TimeSpan interval, Action<DateTimeOffset?> report, CancellationToken cancellationToken)
    {
        TimeSpan took = TimeSpan.Zero;
        while (true)
        {
            await Task.Delay(took * PauseFactor > interval ? took * PauseFactor : interval, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            long start = time.GetTimestamp();
            (DateTimeOffset? end, bool hasRead) = await EstimateAsync(cancellationToken);
            took = hasRead ? time.GetElapsedTime(start) : TimeSpan.Zero;
            report(end);
        }
    }

    // An estimate is optional, so an agent that is too old or does not answer is no error.
    private async Task<(DateTimeOffset? End, bool HasRead)> EstimateAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Nobody knows when an outage ends, and the trace does not show every wait.
            CampaignReport now = await client.ShowActivitiesAsync(campaign, new(Limit: 1), cancellationToken);
            if (now.Waits.Any(wait => wait.Remedy.Length > 0))
            {
                return default;
            }

            _trace = _trace is null
                ? await client.ReadTraceAsync(campaign, cancellationToken)
                : await client.RefreshAsync(_trace, cancellationToken);
            Predictions predictions = await client.ReadPredictionsAsync(_trace, cancellationToken);
            await ReportStragglersAsync(_trace, predictions, cancellationToken);

            // Nobody knows what a program will add.
            long? micros = now.Summary.IsOpen ? null : predictions.EstimateEnd(_trace)?.RemainingMicros;
            return (micros is { } left ? time.GetUtcNow() + TimeSpan.FromMicroseconds(left) : null, true);
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            return default;
        }
    }

    private async Task ReportStragglersAsync(
        CampaignTrace trace, Predictions predictions, CancellationToken cancellationToken)
    {
        if (OnStraggler is null || !StragglerRule.MayHaveRunning(trace))
        {
            return;
        }

        AgentRoster roster = await client.AgentsAsync(all: true, cancellationToken);
        AnalysisContext context = new() { Baselines = predictions.Kinds, Agents = roster.Agents };
        foreach ((TracedActivity activity, string evidence) in StragglerRule.Running(trace, context))
        {
            if (_reported.Add(activity.Definition.Kind))
            {
                OnStraggler($"{evidence}; 'swarm campaign analyze' says what to do");
            }
        }
    }
}
