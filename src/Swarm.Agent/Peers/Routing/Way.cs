namespace Swarm.Agent.Peers.Routing;

/// <summary>The first step of a path.</summary>
/// <param name="Kind">The kind of path.</param>
/// <param name="Next">The address of a direct path, or the first forwarder of a relayed one.</param>
internal sealed record Way(PathKind Kind, string Next)
{
    internal static Way Reversed { get; } = new(PathKind.Reversed, "");

    internal bool IsRelayed => Kind == PathKind.Relayed;

    internal static Way To(string address) => new(PathKind.Direct, address);

    internal static Way Through(string forwarder) => new(PathKind.Relayed, forwarder);
}
