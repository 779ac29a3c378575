namespace Swarm.Agent.Peers.Contracts;

/// <summary>Parses agent addresses.</summary>
internal static class PeerAddress
{
    /// <summary>Parses <c>host:port</c>.</summary>
    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static Uri Of(string endpoint) => Read(endpoint) ?? throw new SwarmException(
        ErrorCode.PeerRefused, $"'{Printable.Of(endpoint)}' is not a valid agent address: write host:port");

    internal static bool IsValid(string endpoint) => Read(endpoint) is not null;

    // Uri accepts international names that cannot be encoded, and throws only when they are used.
    private static Uri? Read(string endpoint) =>
        System.Text.Ascii.IsValid(endpoint)
        && Uri.TryCreate($"https://{endpoint}", UriKind.Absolute, out Uri? address)
        && address is { AbsolutePath: "/", Port: > 0, UserInfo: "", Query: "", Fragment: "" }
        && endpoint.EndsWith($":{address.Port}", StringComparison.Ordinal)
            ? address : null;
}
