namespace Swarm.Agent.Execution;

/// <summary>The descriptors passed to a new program.</summary>
/// <param name="Output">Its standard output.</param>
/// <param name="Error">Its standard error.</param>
/// <param name="Group">
/// The directory of the cgroup (v2) that it starts in; <see cref="OurGroup"/> to inherit the starter's.
/// </param>
internal readonly record struct SpawnEnds(int Output, int Error, int Group)
{
    /// <summary>Inherit the cgroup of the starting thread.</summary>
    internal const int OurGroup = -1;
}
