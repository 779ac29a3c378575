using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// A ring search or evaluation, which is too slow for the core's thread. It is a pure function of its fields, so it can
/// run anywhere, and its result returns as an input.
/// </summary>
/// <param name="By">The proposer.</param>
/// <param name="Epoch">The view.</param>
/// <param name="Generation">The generation that the rings will have.</param>
/// <param name="Rows">The members' latency reports.</param>
public sealed record RingTask(MemberKey By, long Epoch, long Generation, LatencyRows Rows)
{
    /// <summary>The installed rings; null if the view has none yet.</summary>
    public RingSet? Present { get; init; }

    /// <summary>The initial rings of a search; null to start from scratch.</summary>
    public RingSet? Start { get; init; }

    /// <summary>The proposal to evaluate; null to search.</summary>
    public RingProposal? Proposal { get; init; }

    /// <summary>The number of moves that a search tries.</summary>
    public int Steps { get; init; }

    /// <summary>The random seed of a search.</summary>
    public ulong Seed { get; init; }

    /// <summary>Runs the search or evaluation.</summary>
    public RingFinding Finish()
    {
        int rings = OverlayBuilders.DefaultRings(Rows.Count);
        if (Proposal?.ShapeProblemFor(Epoch, Rows.Count, rings) is { } malformed)
        {
            // Reject a malformed proposal before any expensive computation.
            return new RingFinding(By, Proposal, 0, 0, malformed, []);
        }

        LatencyMatrix latencies = Rows.ToMatrix();
        int bound = LatencyBound.Of(latencies, 2 * rings);
        RingProposal proposal = Proposal ?? Search(latencies, rings, bound);
        int diameter = proposal.Diameter;
        string? problem = Proposal is null ? null : ProblemOf(Proposal, latencies, bound, out diameter);
        return new RingFinding(
            By,
            proposal,
            problem is null ? diameter : 0,
            Present is null ? 0 : DiameterOf(Present, latencies),
            problem ?? "",
            Rows.Doubted());
    }

    // Computing a diameter dominates the cost, so it is done only once.
    private string? ProblemOf(RingProposal proposal, LatencyMatrix latencies, int bound, out int diameter)
    {
        int nodes = latencies.Count;
        string? problem = proposal.Generation == Generation
            ? proposal.ShapeProblemFor(Epoch, nodes, OverlayBuilders.DefaultRings(nodes))
            : $"The rings claim generation {proposal.Generation}, but {Generation} is next.";
        diameter = problem is null ? DiameterOf(new RingSet(proposal.Rings), latencies) : 0;
        return problem ?? proposal.ProblemBy(latencies, bound, diameter);
    }

    private RingProposal Search(LatencyMatrix latencies, int rings, int bound)
    {
        Rng rng = new(Seed);
        RingSearch search = Start is { } start && start.Count == rings
            ? new RingSearch(latencies, start, bound, rng) : SearchBuilder.Begin(latencies, rings, rng, bound);
        search.Run(Steps);
        return RingProposal.Of(Epoch, search.Best, latencies, bound) with { Generation = Generation };
    }

    private static int DiameterOf(RingSet rings, LatencyMatrix latencies) =>
        rings.ToGraph(latencies).Diameter().Latency;
}
