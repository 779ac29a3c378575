using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>The peer addresses saved at the last join, for rejoining after a restart.</summary>
internal sealed class SeedFile(string stateFolder)
{
    private readonly string _path = Path.Combine(stateFolder, "seeds");

    /// <summary>The endpoints, as <c>host:port</c>; none when this agent never joined.</summary>
    internal IReadOnlyList<string> Read() => File.Exists(_path) ? File.ReadAllLines(_path) : [];

    /// <summary>Saves the addresses durably, because an agent without seeds would found a new swarm.</summary>
    /// <exception cref="SwarmException">They cannot be written.</exception>
    internal void Write(IReadOnlyList<string> endpoints) => DurableFile.Replace(
        _path, string.Concat(endpoints.Distinct(StringComparer.Ordinal).Select(one => one + "\n")));
}
