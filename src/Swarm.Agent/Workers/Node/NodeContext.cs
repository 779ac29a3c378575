using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Workers.Node;

/// <summary>What the attempts share that a worker gets over one connection.</summary>
/// <param name="Agent">The agent's folders.</param>
/// <param name="Own">The folders for copies of workspaces; null if the worker uses the agent's.</param>
/// <param name="Variables">The worker's variables that programs inherit.</param>
/// <param name="Hidden">The worker's paths that sandboxes hide.</param>
/// <param name="WhyLeaving">Gives the error that says why <paramref name="Leaving"/> was canceled.</param>
/// <param name="Leaving">Ends all programs, because the worker is about to end.</param>
internal sealed record NodeContext(
    ProcessRunner Runner,
    RunningClock Clock,
    AgentFolders Agent,
    AgentFolders? Own,
    InputCache Cache,
    NodeVariables Variables,
    IReadOnlyList<string> Hidden,
    Func<SwarmException> WhyLeaving,
    CancellationToken Leaving)
{
    internal FileSharing Sharing { get; } = new();
}
