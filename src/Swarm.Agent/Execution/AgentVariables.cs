using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Programs;
using Swarm.Plugins.Movers;

namespace Swarm.Agent.Execution;

/// <summary>The environment variables that an agent reads or passes on, and that its service therefore needs.</summary>
/// <remarks>The <c>SWARM_*</c> variables are settings, which are remembered with the others.</remarks>
public sealed class AgentVariables(AgentOptions options)
{
    private const string Telemetry = "OTEL_";
    private const string Aws = "AWS_";

    private readonly HashSet<string> _names =
    [
        "XDG_STATE_HOME", "XDG_DATA_HOME", "XDG_CACHE_HOME", "DOTNET_ROOT", CondaRequest.CudaVariable,
        .. RunEnvironment.AllNames(options.Execution), .. GpuPool.Settings, .. EnvironmentTools.Settings,
        .. ToolSearch.Passed, .. HttpTransport.ProxyVariables, .. StorageSession.Passed,
    ];

    /// <summary>Whether the agent uses a variable.</summary>
    public bool Contains(string name) => _names.Contains(name)
        || name.StartsWith(Telemetry, StringComparison.Ordinal)
        || (name.StartsWith(Aws, StringComparison.Ordinal) && options.Movers.S3.Any(store => store.AmbientCredentials));
}
