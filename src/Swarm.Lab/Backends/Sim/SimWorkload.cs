using Swarm.Simulation.World;

namespace Swarm.Lab.Backends.Sim;

/// <summary>Translates a workload for the simulator.</summary>
internal static class SimWorkload
{
    /// <summary>Tells a world the true run times and sizes, and returns the campaigns to submit.</summary>
    internal static Submission[] Load(RunPlan plan, SimWorld world)
    {
        Setup setup = plan.Setup;
        IReadOnlyList<Submission> workload = plan.DrawWorkload();
        world.Runs.RunTimes = workload.SelectMany(one => one.RunTimes).ToDictionary();
        world.Runs.Fetches.Outputs = new SimOutputs(
            workload.SelectMany(one => one.Graph.Activities).ToDictionary(job => job.Name, job => FilesOf(job, setup)),
            new SimTransfers(
                world,
                agent => setup.Agents[agent].BytesPerSecond,
                (from, to) => setup.Sites.BytesPerSecond?[from][to]));
        return [.. workload.Select(one => one with { Graph = AsReplay(one.Graph, setup) })];
    }

    /// <summary>An agent's name in placements. The simulator's own agent-1 is not the experiment's.</summary>
    internal static string AliasOf(Setup setup, string agent) =>
        $"host-{setup.Agents.TakeWhile(one => one.Name != agent).Count()}";

    private static (string Path, long Bytes)[] FilesOf(ActivitySpec job, Setup setup) =>
        job.Plugin != "noop" || !job.Options.TryGetValue("bytes", out string? sizes)
            ? [("", job.Plugin == "noop" ? 0 : setup.Workload.Job.OutputBytes)]
            : [.. job.Outputs.OfType<DataRef.Relative>().Zip(
                sizes.Split(','), (output, size) => (output.Path, long.TryParse(size, out long bytes) ? bytes : 0))];

    // No program runs, so only the dependencies, the needs and the expected time of a job matter.
    private static CampaignGraph AsReplay(CampaignGraph graph, Setup setup) => CampaignGraph.Create(
        graph.Id,
        graph.Name,
        [
            .. graph.Activities.Select(job => new ActivitySpec
            {
                Name = job.Name,
                Plugin = "noop",
                Arguments = job.Plugin == "noop" ? job.Arguments : [],
                Inputs = [.. job.Inputs.Where(input => input.Ref is DataRef.Output)],
                Outputs = job.Outputs,
                OutputPatterns = job.OutputPatterns,
                After = job.After,
                Placement = job.Placement.Agent is { } name ? job.Placement with { Agent = AliasOf(setup, name) }
                    : job.Placement,
                Resources = job.Resources,
                Retries = job.Retries,
                Priority = job.Priority,
                Limits = job.Limits,
                ExpectedTime = job.ExpectedTime,
                Lease = job.Lease,
                TimeLimit = setup.Timeout,
            }),
        ],
        []);
}
