namespace Swarm.Agent.Runtime;

/// <summary>Ends the agent when one of its background tasks fails.</summary>
internal interface ITaskSupervisor
{
    /// <summary>Supervises a task that is canceled when it is no longer needed.</summary>
    void SuperviseUntilCanceled(Task task);
}
