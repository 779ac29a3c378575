using Swarm.Core.Primitives;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>
/// The protocol versions that this agent can speak with a peer: from the swarm's active one to its highest.
/// </summary>
internal sealed class ProtocolRange
{
    private volatile int _active = ProtocolVersion.Oldest;

    /// <summary>The active version as far as the log has been read.</summary>
    internal int Active
    {
        get => _active;
        set => _active = value;
    }

    /// <summary>The highest version that this agent offers.</summary>
    internal int Highest { get; init; } = ProtocolVersion.Latest;

    /// <summary>Why a peer's range does not overlap this one, with the remedy; null when it does.</summary>
    internal string? GetMismatch(string peer, string version, int active, int highest)
    {
        int supported = Math.Max(active, highest);
        string other = $"agent {Printable.Of(peer)} is version {Printable.Of(version)}";
        int needed = Math.Max(Active, ProtocolVersion.Previous);
        return supported < needed
            ? $"{other} with protocol {supported}, this agent is version {PeerVersion.Text} and needs protocol "
                + $"{needed}: update that one"
            : active > Highest
                ? $"{other} with protocol {active}, this agent is version {PeerVersion.Text} with protocol {Highest}: "
                    + "update this one"
            : null;
    }
}
