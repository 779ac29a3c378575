using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>The result of a <see cref="RingTask"/>.</summary>
/// <param name="By">The proposer.</param>
/// <param name="Proposal">The rings that were found or evaluated.</param>
/// <param name="Diameter">Their diameter under this agent's latencies.</param>
/// <param name="CurrentDiameter">The diameter of the installed rings; 0 if the view has none yet.</param>
/// <param name="Problem">Why the rings are rejected; empty if they are valid.</param>
/// <param name="Outliers">The indexes of the members whose latency reports are outliers.</param>
public sealed record RingTaskResult(
    MemberKey By,
    RingProposal Proposal,
    int Diameter,
    int CurrentDiameter,
    string Problem,
    IReadOnlyList<int> Outliers);
