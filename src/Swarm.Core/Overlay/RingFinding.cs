using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>The result of a <see cref="RingTask"/>.</summary>
/// <param name="By">The proposer.</param>
/// <param name="Proposal">The rings that were found or evaluated.</param>
/// <param name="Diameter">Their diameter under this agent's latencies.</param>
/// <param name="PresentDiameter">The diameter of the installed rings; 0 if the view has none yet.</param>
/// <param name="Problem">Why the rings are rejected; empty if they are valid.</param>
/// <param name="Doubted">The indexes of the members whose latency reports are outliers.</param>
public sealed record RingFinding(
    MemberKey By,
    RingProposal Proposal,
    int Diameter,
    int PresentDiameter,
    string Problem,
    IReadOnlyList<int> Doubted);
