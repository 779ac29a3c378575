namespace Swarm.Sdk.Views;

/// <summary>What one agent removed from its content store, or would remove.</summary>
/// <param name="Agent">The agent.</param>
/// <param name="Files">The number of files.</param>
/// <param name="Bytes">Their total size.</param>
/// <param name="Problem">Why the agent did nothing; empty if it succeeded.</param>
public sealed record CollectedGarbage(string Agent, long Files, long Bytes, string Problem);
