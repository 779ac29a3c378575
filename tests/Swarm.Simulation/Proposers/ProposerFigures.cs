namespace Swarm.Simulation.Proposers;

/// <summary>What one run of a <see cref="ProposerCase"/> measured.</summary>
/// <param name="Share">The Byzantine agent's fraction of all runs; the largest fraction if all are honest.</param>
/// <param name="IsReported">Whether a proposer was reported.</param>
/// <param name="WaitMicros">The virtual time from ready to assigned, for each assignment.</param>
/// <param name="MessagesPerActivity">Bids, proposals and votes for each activity.</param>
/// <param name="Timeouts">The ballot timeouts, summed over all agents.</param>
internal sealed record ProposerFigures(
    double Share, bool IsReported, IReadOnlyList<long> WaitMicros, double MessagesPerActivity, int Timeouts);
