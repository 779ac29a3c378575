namespace Swarm.Plugins;

/// <summary>The nodes of one of a batch system's queues, which can have several sizes.</summary>
/// <param name="Name">The queue's name.</param>
/// <param name="IsDefault">Whether it gets the jobs that name no queue.</param>
/// <param name="Nodes">How many nodes have this size.</param>
/// <param name="Cores">The cores of a node.</param>
/// <param name="MemoryMib">The memory of a node.</param>
/// <param name="MaxMinutes">The longest wall time; null for no limit.</param>
internal sealed record QueueSize(
    string Name, bool IsDefault, long Nodes, int Cores, long MemoryMib, double? MaxMinutes);
