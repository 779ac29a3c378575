using Swarm.Agent.Configuration;

namespace Swarm.IntegrationTests.Execution;

/// <summary>The host's Apptainer, or the one that <c>scripts/install.sh</c> installs for tests.</summary>
internal static class LocalApptainer
{
    // Root in a container lacks capabilities that Apptainer needs without --userns.
    internal static ExecutionOptions Options => new()
    {
        Containers = [RequiresToolAttribute.Find("apptainer") ?? "apptainer"],
        ContainerRun = ["--userns"],
    };
}
