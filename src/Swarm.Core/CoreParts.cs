using Swarm.Core.Authorisation;
using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Core.Runs;
using Swarm.Core.Scheduling;

namespace Swarm.Core;

/// <summary>The components of a core that <see cref="CoreReading"/> reads.</summary>
internal sealed record CoreParts(
    LogFold Fold,
    FailureDetector Detector,
    RunBook Runs,
    ConsensusReplica Consensus,
    CostModel Costs,
    Marketplace Market,
    WorkPermit Permit);
