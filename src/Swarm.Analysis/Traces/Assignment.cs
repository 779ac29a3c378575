namespace Swarm.Analysis.Traces;

/// <summary>Why an attempt ran where it did.</summary>
/// <param name="Attempt">The attempt.</param>
/// <param name="Agent">The agent to which it was assigned.</param>
/// <param name="Certificate">The decision; null for a reuse check, and if it is too old to be kept.</param>
/// <param name="Bids">The bids that the proposer had; empty if it no longer keeps them or is unreachable.</param>
public sealed record Assignment(
    int Attempt, string Agent, Assignment.Decision? Certificate, IReadOnlyList<Assignment.Bid> Bids)
{
    /// <summary>A log entry with a batch of assignments and the signed commit votes of a quorum.</summary>
    public sealed record Decision(
        ulong LogSequence, string Slot, int Ballot, string Batch, int Assignments, IReadOnlyList<string> Voters,
        string Author);

    /// <summary>
    /// An agent's free capacity, and its estimates for fetching inputs, running and shipping outputs.
    /// </summary>
    public sealed record Bid(string Agent, int BudgetMilliCores, long MoveMicros, long RunMicros, long ShipMicros);
}
