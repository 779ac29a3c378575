using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation;

/// <summary>
/// Gives a drawn campaign an owner, priorities, concurrency limits, large memory needs and remote inputs.
/// </summary>
internal static class QueueControls
{
    private static readonly ActivityInput s_program = new(DataRef.Parse("agent-0://bin/program"), "program");

    internal static LogEntry.CampaignSubmitted AddTo(LogEntry.CampaignSubmitted campaign, Rng rng)
    {
        CampaignGraph graph = campaign.Graph;
        ActivitySpec[] specs = [.. graph.Activities.Select(spec => AddTo(spec, rng))];
        CampaignSettings settings = graph.Settings with { Priority = (int)rng.Below(3) - 1 };
        return campaign with
        {
            Graph = CampaignGraph.Create(graph.Id, graph.Name, specs, [], settings),
            Owner = new CampaignOwner($"user{rng.Below(2)}", []),
        };
    }

    private static ActivitySpec AddTo(ActivitySpec spec, Rng rng) => spec with
    {
        Priority = rng.Below(4) == 0 ? (int)rng.Below(5) - 2 : 0,
        Limits = rng.Below(8) switch
        {
            0 => [new ConcurrencyLimit("x", 2)],
            1 => [new ConcurrencyLimit("x", 3), new ConcurrencyLimit("y", 2)],
            _ => [],
        },
        Resources = rng.Below(8) == 0 ? spec.Resources with { MemoryBytes = 900L << 20 } : spec.Resources,
        Inputs = rng.Below(4) == 0 ? [.. spec.Inputs, s_program] : spec.Inputs,
    };
}
