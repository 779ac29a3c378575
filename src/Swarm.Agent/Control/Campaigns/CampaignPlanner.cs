using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Plans a dry run of a campaign: its waves, the candidate agents, the bytes to transfer and what a resume would reuse.
/// It queries the event loop in small batches, because each query blocks the agent's decisions.
/// </summary>
internal static class CampaignPlanner
{
    private const int MaxPlanned = 10_000;

    // A price is the cost estimate of one activity on one member.
    private const int MaxPrices = 200_000;
    private const int MaxPricesAtOnce = 1_000;

    internal static async Task<V1.PlanReply> MakeAsync(
        CampaignGraph graph,
        CampaignOwner owner,
        AgentId self,
        ICoreReader reader,
        ResumePlanner resume,
        CancellationToken cancellationToken)
    {
        SandboxCheck.Run(graph, owner);
        V1.PlanReply reply = new();
        int members = await reader.QueryAsync(
            (core, _) =>
            {
                reply.Problems.AddRange(Unplaceable.In(graph, owner, core.Queries));
                return core.Queries.View.Members.Count;
            },
            cancellationToken);
        reply.ResumedFrom = graph.Settings.ResumeFrom?.Text ?? "";
        int[] waves = Waves(graph);
        int[][] batches = [.. Batches(waves, members)];
        Dictionary<int, (ReuseForecast Forecast, string Reason)> forecasts =
            await resume.ForecastAsync(graph, [.. batches.SelectMany(batch => batch)], owner, cancellationToken);
        foreach (int[] batch in batches)
        {
            IReadOnlyList<CandidateSnapshot>[] candidates = await reader.QueryAsync(
                (core, now) =>
                    batch.Select(index => core.Queries.EstimateCandidates(graph, index, owner, self, now)).ToArray(),
                cancellationToken);
            foreach ((int index, IReadOnlyList<CandidateSnapshot> able) in batch.Zip(candidates))
            {
                (ReuseForecast forecast, string reason) = forecasts.GetValueOrDefault(index, (ReuseForecast.None, ""));
                V1.PlannedActivity planned = new()
                {
                    Name = graph.Activities[index].Name,
                    Wave = waves[index],
                    Forecast = (V1.PlannedActivity.Types.Forecast)forecast,
                    ForecastReason = reason,
                };
                planned.Candidates.AddRange(able.Select(SummaryMapper.Of));
                V1.Candidate? likely = planned.Candidates.FirstOrDefault(one => one.Refusal.Length == 0);
                reply.BytesToMove += forecast == ReuseForecast.Reused ? 0 : (ulong)(likely?.MoveBytes ?? 0);
                reply.Activities.Add(planned);
            }
        }

        return reply;
    }

    /// <summary>The activities to plan, ordered by wave, in batches that are priced in one query.</summary>
    internal static IEnumerable<int[]> Batches(int[] waves, int members) =>
        Enumerable.Range(0, waves.Length)
            .OrderBy(index => waves[index])
            .Take(Math.Min(MaxPlanned, MaxPrices / Math.Max(1, members)))
            .Chunk(Math.Max(1, MaxPricesAtOnce / Math.Max(1, members)));

    // An activity's wave is one more than the highest wave of its parents.
    private static int[] Waves(CampaignGraph graph)
    {
        int[] waves = new int[graph.Activities.Count];
        int[] open = new int[waves.Length];
        Queue<int> free = new();
        for (int i = 0; i < waves.Length; i++)
        {
            open[i] = graph.Parents(i).Length;
            if (open[i] == 0)
            {
                free.Enqueue(i);
            }
        }

        while (free.TryDequeue(out int index))
        {
            foreach (int child in graph.Children(index))
            {
                waves[child] = Math.Max(waves[child], waves[index] + 1);
                if (--open[child] == 0)
                {
                    free.Enqueue(child);
                }
            }
        }

        return waves;
    }
}
