using System.Globalization;
using System.Net;

namespace Swarm.Model;

/// <summary>A TCP address. Its text is <c>host:port</c>, with an IPv6 address in brackets.</summary>
internal readonly record struct HostPort
{
    /// <summary>How an error message tells a user to write one.</summary>
    internal const string Forms = "host:port, or [address]:port for IPv6";

    /// <param name="host">A name or an IP address, with or without brackets.</param>
    /// <param name="port">The port.</param>
    internal HostPort(string host, int port) => (Host, Port) = (host.Trim('[', ']'), port);

    /// <summary>The name or IP address, without brackets.</summary>
    internal string Host { get; }

    internal int Port { get; }

    /// <summary>Whether it leads to the host that uses it.</summary>
    internal bool IsLocal => IPAddress.TryParse(Host, out IPAddress? address)
        ? IPAddress.IsLoopback(address) || IsWildcard(address)
        : Host.Split('.')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether listening at an address means listening at all of them.</summary>
    internal static bool IsWildcard(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Where a program on the same host reaches a server that listens at an address.</summary>
    internal static HostPort OfListener(IPAddress listen, int port) => new(
        listen.Equals(IPAddress.Any) ? "127.0.0.1" : listen.Equals(IPAddress.IPv6Any) ? "::1" : $"{listen}", port);

    /// <summary>Reads an IP address without a port; null for anything else.</summary>
    /// <remarks><see cref="IPAddress"/> would drop the port of <c>[::1]:80</c> without a word.</remarks>
    internal static IPAddress? ReadAddress(string? text) =>
        IPAddress.TryParse(text, out IPAddress? address) && !text.Contains("]:", StringComparison.Ordinal)
            ? address : null;

    /// <summary>Reads the text; null if it is malformed.</summary>
    /// <remarks><see cref="Uri"/> accepts international names that cannot be encoded, and throws on their use.</remarks>
    internal static HostPort? Read(string text) =>
        System.Text.Ascii.IsValid(text)
        && Uri.TryCreate($"https://{text}", UriKind.Absolute, out Uri? uri)
        && uri is { AbsolutePath: "/", Port: > 0, UserInfo: "", Query: "", Fragment: "" }
        && text.EndsWith(string.Create(CultureInfo.InvariantCulture, $":{uri.Port}"), StringComparison.Ordinal)
            ? new HostPort(uri.IdnHost, uri.Port) : null;

    /// <summary>Reads a user's text.</summary>
    /// <param name="text">The text.</param>
    /// <param name="what">The setting or option, for the message.</param>
    /// <exception cref="FormatException">It is malformed.</exception>
    internal static HostPort Parse(string text, string what) =>
        Read(text) ?? throw new FormatException($"{what} must be HOST:PORT, such as login1:7411 or [fd00::1]:7411.");

    /// <summary>The host of <c>host[:port]</c> as it is written there, with the brackets of an IPv6 address.</summary>
    internal static string HostOf(string authority) =>
        authority.IndexOf(':', authority.IndexOf(']') + 1) is >= 0 and int colon ? authority[..colon] : authority;

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}");
}
