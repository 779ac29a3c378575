namespace Swarm.Agent.Workers.Allocations;

/// <summary>The words with which the job of a worker group starts this program.</summary>
internal sealed record WorkerCommand(IReadOnlyList<string> Words);
