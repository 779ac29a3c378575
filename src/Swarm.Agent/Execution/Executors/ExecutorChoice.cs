using Swarm.Agent.Execution.Context;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Decides where the programs of an attempt run.</summary>
internal static class ExecutorChoice
{
    /// <param name="lease">The worker on which the core has placed the attempt; null for none.</param>
    /// <param name="awaitSpace">Repeats a step while the agent's disk is full.</param>
    internal static IExecutor Of(
        AttemptScope attempt, PluginSession session, IWorkerLease? lease, Func<Func<Task>, Task> awaitSpace) =>
        lease is not null ? new WorkerExecutor(attempt, session, lease, awaitSpace)
        : session.Plugin.WaitsElsewhere ? new BatchExecutor(attempt, session)
        : new LocalExecutor(attempt, session);
}
