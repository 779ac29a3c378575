using System.Reflection;
using Swarm.Core.Views;

namespace Swarm.Agent.Runtime;

/// <summary>The data plane's description of its own agent.</summary>
/// <param name="Agent">Its name.</param>
/// <param name="Endpoint">The address at which it serves content, as <c>host:port</c>.</param>
/// <param name="Capabilities">Its capabilities, including tags and aliases.</param>
internal sealed record LocalAgentInfo(AgentId Agent, string Endpoint, Capabilities Capabilities)
{
    /// <summary>The display version of this build.</summary>
    internal static string Version { get; } =
        typeof(LocalAgentInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion ?? "";

    /// <summary>Whether a placement matches this agent.</summary>
    internal bool Matches(Placement placement) => Capabilities.MatchesPlacement(Agent, placement);
}
