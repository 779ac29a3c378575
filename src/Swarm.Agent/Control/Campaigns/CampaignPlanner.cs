using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Plans a dry run of a campaign: its waves, the candidate agents and the bytes to transfer. It queries the event loop
/// in small batches, because each query blocks the agent's decisions.
/// </summary>
internal static class CampaignPlanner
{
    private const int MaxPlanned = 10_000;

    // A price is the cost estimate of one activity on one member.
    private const int MaxPrices = 200_000;
    private const int MaxPricesAtOnce = 1_000;

    internal static async Task<V1.PlanReply> MakeAsync(
        CampaignGraph graph, CampaignOwner owner, AgentId self, ICoreReader reader, CancellationToken cancellationToken)
    {
        V1.PlanReply reply = new();
        int members = await reader.QueryAsync(
            (core, _) =>
            {
                reply.Problems.AddRange(Unplaceable.In(graph, owner, core.Queries));
                SiteSettingCheck.Run(graph, owner, core.Queries);
                return core.Queries.View.Members.Count;
            },
            cancellationToken);
        int[] waves = Waves(graph);
        foreach (int[] batch in Batches(waves, members))
        {
            IReadOnlyList<CandidateSnapshot>[] candidates = await reader.QueryAsync(
                (core, now) =>
                    batch.Select(index => core.Queries.EstimateCandidates(graph, index, owner, self, now)).ToArray(),
                cancellationToken);
            foreach ((int index, IReadOnlyList<CandidateSnapshot> able) in batch.Zip(candidates))
            {
                V1.PlannedActivity planned = new() { Name = graph.Activities[index].Name, Wave = waves[index] };
                planned.Candidates.AddRange(able.Select(SummaryMapper.Of));
                V1.Candidate? likely = planned.Candidates.FirstOrDefault(one => one.Refusal.Length == 0);
                reply.BytesToMove += (ulong)(likely?.MoveBytes ?? 0);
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
