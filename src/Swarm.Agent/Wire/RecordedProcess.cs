using Swarm.Core.Settings;

namespace Swarm.Agent.Wire;

/// <summary>The header of a recording: everything besides the inputs that determines a process's decisions.</summary>
/// <param name="Agent">The agent.</param>
/// <param name="Version">The release, for display.</param>
/// <param name="Seed">The random seed.</param>
/// <param name="Settings">Its settings. Those that are not recorded have the release's defaults.</param>
internal sealed record RecordedProcess(AgentId Agent, string Version, ulong Seed, CoreSettings Settings);
