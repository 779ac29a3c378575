using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;

namespace Swarm.Overlay;

/// <summary>
/// Runs a <see cref="RingTask"/>. The work is too slow for the event loop, and is a pure function of the task, so the
/// agent runs it on another thread and posts the result as an input.
/// </summary>
public static class RingSolver
{
    /// <summary>Searches for rings, or checks the proposed ones.</summary>
    public static RingTaskResult Solve(RingTask task) => Solve(task, null);

    /// <summary>The same, with a builder in place of the search if one is given.</summary>
    public static RingTaskResult Solve(RingTask task, IOverlayBuilder? builder)
    {
        int rings = RingSet.DefaultCount(task.Rows.Count);
        if (task.Proposal?.ValidateShape(task.Epoch, task.Rows.Count, rings) is { } malformed)
        {
            // A malformed proposal is rejected before any costly computation.
            return new RingTaskResult(task.By, task.Proposal, 0, 0, malformed, []);
        }

        LatencyMatrix latencies = task.Rows.ToMatrix();
        int bound = LatencyBound.Of(latencies, 2 * rings);
        RingProposal proposal = task.Proposal ?? Propose(task, builder, latencies, rings, bound);
        int diameter = proposal.Diameter;
        string? problem = task.Proposal is null ? null : Validate(task, task.Proposal, latencies, bound, out diameter);
        return new RingTaskResult(
            task.By,
            proposal,
            problem is null ? diameter : 0,
            task.Current is null ? 0 : DiameterOf(task.Current, latencies),
            problem ?? "",
            task.Rows.Outliers());
    }

    // Computing the diameter dominates the cost, so it is done once.
    private static string? Validate(
        RingTask task, RingProposal proposal, LatencyMatrix latencies, int bound, out int diameter)
    {
        int nodes = latencies.Count;
        string? problem = proposal.Generation == task.Generation
            ? proposal.ValidateShape(task.Epoch, nodes, RingSet.DefaultCount(nodes))
            : $"The proposal has generation {proposal.Generation}, but the view's next is {task.Generation}.";
        diameter = problem is null ? DiameterOf(new RingSet(proposal.Rings), latencies) : 0;
        return problem ?? proposal.ValidateClaims(latencies, bound, diameter);
    }

    private static RingProposal Propose(
        RingTask task, IOverlayBuilder? builder, LatencyMatrix latencies, int rings, int bound)
    {
        Rng rng = new(task.Seed);
        RingSet start = builder?.BuildRings(latencies, rings, rng)
            ?? (task.Start?.Count == rings ? task.Start : SearchBuilder.DrawStart(latencies, rings, rng));
        RingSearch search = new(latencies, RingRepair.Of(start, latencies, task.Rows.IsBroken), bound, rng)
        {
            IsBroken = task.Rows.IsBroken,
        };
        search.Run(builder is null ? task.Steps : 0);
        return RingProposal.Of(task.Epoch, search.Best, latencies, bound) with { Generation = task.Generation };
    }

    private static int DiameterOf(RingSet rings, LatencyMatrix latencies) =>
        rings.ToGraph(latencies).Diameter().Latency;
}
