using Swarm.Agent.Peers;

namespace Swarm.Agent.Hosting;

/// <summary>Publishes the swarm's id and the members' endpoints from the event loop to other threads.</summary>
internal sealed class SwarmDirectory
{
    private KnownSwarm? _current;

    /// <summary>The latest snapshot, or null until this agent's own join entry is in the log.</summary>
    internal KnownSwarm? Current { get => Volatile.Read(ref _current); set => Volatile.Write(ref _current, value); }
}
