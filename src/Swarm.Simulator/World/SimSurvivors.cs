using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// Lets activities run without some of their inputs, forces some to run, makes runs fail for good, and retries and
/// cancels activities while their campaigns are running.
/// </summary>
internal sealed class SimSurvivors(SimWorld world, Rng rng)
{
    private const long StepMicros = 1_000_000;
    private const long EndMicros = 40_000_000;

    private readonly List<CampaignGraph> _graphs = [];

    /// <summary>A drawn campaign in which most inputs are optional, with an activity that gathers from all.</summary>
    internal LogEntry.CampaignSubmitted AddTo(LogEntry.CampaignSubmitted campaign)
    {
        CampaignGraph graph = campaign.Graph;
        ActivitySpec gather = graph.Activities[0] with
        {
            Name = "gather",
            Outputs = [new DataRef.Relative("xgather")],
            Inputs =
            [
                .. graph.Activities.Select(one =>
                    new ActivityInput(new DataRef.Output(one.Name, ""), one.Name) { IsIfCompleted = true }),
            ],
        };
        graph = CampaignGraph.Create(
            graph.Id, graph.Name, [.. graph.Activities.Select(WithOptionalInputs), gather], [], graph.Settings);
        _graphs.Add(graph);
        return campaign with { Graph = graph };
    }

    /// <summary>A result, or sometimes a failure that is not retried.</summary>
    internal RunResult Complete(RunOrder order, RunResult result) =>
        result.Outcome is ActivityOutcome.Succeeded && order.Reuse is null && rng.Below(10) == 0
            ? result with { Outcome = new ActivityOutcome.Failed(ErrorCode.BadReference, "damaged", RunFigures.None) }
            : result;

    /// <summary>Acts now, and again after a while.</summary>
    internal void Step()
    {
        SimAgent[] up = [.. world.Agents.Where(agent => agent.IsUp && agent.Process!.Self != default)];
        if (up.Length > 0 && _graphs.Count > 0)
        {
            CampaignGraph graph = _graphs[(int)rng.Below(_graphs.Count)];
            int[] chosen = [(int)rng.Below(graph.Activities.Count), (int)rng.Below(graph.Activities.Count)];
            LogEntry request = rng.Below(4) == 0
                ? new LogEntry.ActivitiesCanceled(graph.Id, chosen, "not needed")
                : new LogEntry.CampaignRetried(graph.Id, rng.Below(4) == 0 ? [] : chosen);
            world.EventLog.Append(up[rng.Below(up.Length)], request, _ => { });
        }

        if (world.Clock.Now < EndMicros)
        {
            world.Clock.After(StepMicros, Step);
        }
    }

    private ActivitySpec WithOptionalInputs(ActivitySpec spec) => spec with
    {
        IsForced = rng.Below(8) == 0,
        Inputs =
        [
            .. spec.Inputs.Select(input => input with
            {
                IsIfCompleted =
                    input.Ref is DataRef.Output output && !spec.After.Contains(output.Activity) && rng.Below(3) > 0,
            }),
        ],
    };
}
