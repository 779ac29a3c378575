using Swarm.Agent.Configuration;

namespace Swarm.IntegrationTests.Execution;

/// <summary>The Apptainer of this machine, or the one that <c>scripts/install.sh</c> keeps for tests.</summary>
internal static class LocalApptainer
{
    // Where root itself is enclosed, it lacks some of the rights that Apptainer would use without this.
    internal static ExecutionOptions Options => new()
    {
        Containers = [RequiresToolAttribute.Find("apptainer") ?? "apptainer"],
        ContainerRun = ["--userns"],
    };
}
