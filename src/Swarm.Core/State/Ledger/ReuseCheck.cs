using Swarm.Core.Messages;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// An earlier result that matches an activity as far as the log shows. An agent has to check the rest.
/// </summary>
/// <param name="Origin">The run that produced it.</param>
/// <param name="Holder">The agent that held its outputs last.</param>
/// <param name="Candidate">What the checking agent is told.</param>
/// <param name="Spec">The activity without its resources.</param>
internal sealed record ReuseCheck(ResultOrigin Origin, AgentId Holder, ReuseCandidate Candidate, ActivitySpec Spec)
{
    /// <summary>The agents that were assigned the check and gave no answer.</summary>
    internal List<AgentId> Tried { get; } = [];
}
