namespace Swarm.Core.State.Ledger;

/// <summary>The readers of a result wait for an absent agent before the result is computed again.</summary>
/// <param name="Holder">The agent.</param>
/// <param name="UntilMicros">The end of the wait, in broker time; 0 once the agent has come back.</param>
/// <param name="Count">How many waits the result has had, with this one.</param>
internal readonly record struct HolderWait(AgentId Holder, long UntilMicros, int Count);
