using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Routing;

/// <summary>The path of an open link, or of the connection to the log. New connections to the target take it.</summary>
/// <param name="stream">The connection.</param>
/// <param name="takesForwarded">Whether others can reach the target through this agent.</param>
/// <param name="askNow">Sends the link's next ping at once; null for the log.</param>
internal sealed class PathInUse(PathStream stream, bool takesForwarded, Action? askNow)
{
    internal PathStream Stream => stream;

    internal Way Way => stream.Way;

    internal bool TakesForwarded => takesForwarded;

    /// <summary>Whether the target can be the first forwarder of another path.</summary>
    internal bool IsNeighbour => takesForwarded && askNow is not null && !Way.IsRelayed;

    internal PathHealth Health { get; set; } = new(TimeSpan.Zero);

    /// <summary>The neighbour's own paths to the targets that this agent has asked for.</summary>
    internal IReadOnlyDictionary<string, PathOffer> Offers { get; set; } = new Dictionary<string, PathOffer>();

    internal void AskNow() => askNow?.Invoke();
}
