using Swarm.Agent.Execution.Stages;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Forecasts what a resumed campaign would run. Beside the log, it looks at the files that earlier runs read in place
/// at this agent, as all runs of <c>--local</c> do. It transfers nothing.
/// </summary>
internal sealed class ResumePlanner(LocalAgentInfo facts, ICoreReader reader, DataFabric fabric, TimeProvider time)
{
    private const int BatchSize = 256;

    // A plan must be answered within a minute. The next one continues, because the digests are cached.
    private static readonly TimeSpan s_hashLimit = TimeSpan.FromSeconds(20);

    private readonly InputDigests _digests = new(fabric.Outside);

    /// <summary>The forecast of some activities with its reason; none if the campaign resumes no other.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="indexes">The activities, each after its parents.</param>
    /// <param name="owner">The caller.</param>
    /// <param name="cancellationToken">Cancels the forecast.</param>
    /// <exception cref="SwarmException">The earlier campaign does not exist, or is another user's.</exception>
    internal async Task<Dictionary<int, (ReuseForecast Forecast, string Reason)>> ForecastAsync(
        CampaignGraph graph, int[] indexes, CampaignOwner owner, CancellationToken cancellationToken)
    {
        Dictionary<int, (ReuseForecast, string)> forecasts = [];
        if (graph.Settings.ResumeFrom is not { } earlier)
        {
            return forecasts;
        }

        ResumeForecaster fromLog = new(graph, owner);
        await RunAsync(fromLog);
        if (await CheckInputsAsync(graph, fromLog, owner, cancellationToken) is { Count: > 0 } compared)
        {
            await RunAsync(new ResumeForecaster(graph, owner) { Checked = compared });
        }

        return forecasts;

        async Task RunAsync(ResumeForecaster forecaster)
        {
            await reader.QueryAsync(
                (core, _) =>
                {
                    CampaignPreconditions.RequireResumable(earlier, owner, core.Queries);
                    return forecaster.ReadEarlier(core.Queries);
                },
                cancellationToken);
            foreach (int[] batch in indexes.Chunk(BatchSize))
            {
                await reader.QueryAsync(
                    (core, _) => Array.ConvertAll(batch, i => forecasts[i] = forecaster.Next(core.Queries, i)),
                    cancellationToken);
            }
        }
    }

    private async Task<Dictionary<int, string?>> CheckInputsAsync(
        CampaignGraph graph, ResumeForecaster forecaster, CampaignOwner owner, CancellationToken cancellationToken)
    {
        Dictionary<int, string?> changes = [];
        using CancellationTokenSource limit = new(s_hashLimit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using ContentPins.Scope pins = fabric.BeginPinScope();
        foreach ((int index, AgentId producer, ReuseCandidate candidate) in forecaster.Unchecked)
        {
            ActivitySpec spec = graph.Activities[index];
            if (producer != facts.Agent || !spec.Inputs.Where(Provenance.IsOutside).All(IsReadInPlace))
            {
                continue;
            }

            RunOrder order = new(new(graph.Id, index), Attempt.First, graph, new Dictionary<int, ProducedOutput>())
            {
                Owner = owner,
            };
            InputPlanner planner = fabric.PlannerFor(order, pins, TransferTracker.Silent());
            planner.IsForecast = true;
            try
            {
                changes[index] = await ReuseChecker.FindChangedInputAsync(
                    spec, candidate, planner, _digests, facts.Agent, either.Token);
            }
            catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
            {
                changes[index] = $"its earlier result could not be checked: {Printable.Of(failure.Message, 300)}";
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                break;
            }
        }

        return changes;
    }

    // An AGENT:// path may have to be fetched from a peer.
    private static bool IsReadInPlace(ActivityInput input) =>
        input.Mirrors.Count == 0 && input.Ref is DataRef.Uri { Scheme: "file" or "local" };
}
