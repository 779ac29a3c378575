namespace Swarm.Core.Policies;

/// <summary>The chance that a kind of work succeeds at an agent, in thousandths.</summary>
/// <param name="Mean">The estimate.</param>
/// <param name="Upper">Its upper confidence bound, which rises while the agent runs none of the work.</param>
/// <param name="IsTrialOpen">Whether the agent has received such work since its last result.</param>
internal readonly record struct SuccessEstimate(int Mean, int Upper, bool IsTrialOpen);
