namespace Swarm.Agent.Execution.Spawning;

/// <summary>The descriptors passed to a new program.</summary>
/// <param name="Output">Its standard output.</param>
/// <param name="Error">Its standard error.</param>
/// <param name="Cgroup">
/// The directory of the cgroup (v2) that it starts in; <see cref="InheritCgroup"/> to inherit the starter's.
/// </param>
/// <param name="Input">Its standard input, if that is not a file. It is ignored with a cgroup.</param>
internal readonly record struct SpawnDescriptors(int Output, int Error, int Cgroup, int? Input = null)
{
    /// <summary>Inherit the cgroup of the starting thread.</summary>
    internal const int InheritCgroup = -1;
}
