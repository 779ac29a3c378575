namespace Swarm.Agent.Peers.Contracts;

/// <summary>Parses agent addresses.</summary>
internal static class PeerAddress
{
    /// <summary>Parses <c>host:port</c>.</summary>
    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static Uri Of(string endpoint) => IsValid(endpoint) ? new Uri($"https://{endpoint}")
        : throw new SwarmException(
            ErrorCode.PeerRefused, $"'{Printable.Of(endpoint)}' is not a valid agent address: write {HostPort.Forms}");

    internal static bool IsValid(string endpoint) => HostPort.Read(endpoint) is not null;
}
