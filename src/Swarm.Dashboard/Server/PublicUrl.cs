using Microsoft.AspNetCore.Http;

namespace Swarm.Dashboard.Server;

/// <summary>The URL under which a portal's proxy shows the dashboard to the browser.</summary>
public sealed class PublicUrl
{
    public const string PortPlaceholder = "{port}";

    private readonly string _text;
    private readonly Uri _url;

    private PublicUrl(string text, Uri url) => (_text, _url) = (text, url);

    public bool HasPortPlaceholder => _text.Contains(PortPlaceholder, StringComparison.Ordinal);

    /// <summary>The scheme, host and port, as a browser sends them.</summary>
    internal string Origin => _url.GetLeftPart(UriPartial.Authority);

    /// <summary>The escaped path without its last slash; empty if the dashboard has a host of its own.</summary>
    internal string Prefix => _url.AbsolutePath.TrimEnd('/');

    internal bool IsSecure => _url.Scheme == Uri.UriSchemeHttps;

    /// <exception cref="FormatException">The dashboard cannot be served there; the message says why.</exception>
    public static PublicUrl Parse(string text)
    {
        if (!Uri.TryCreate(WithPort(text, 1), UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https")
            || url.UserInfo.Length > 0 || !text.All(char.IsAscii) || text.AsSpan().ContainsAny("?#; ")
            || WithPort(text, 1).AsSpan().ContainsAny('{', '}')
            || url.AbsolutePath.Contains("//", StringComparison.Ordinal))
        {
            throw new FormatException(
                "--public-url must be an http or https URL with only a host and a path, in ASCII, such as "
                + $"https://hub.example.org/user/ada/proxy/{PortPlaceholder}/.");
        }

        return new PublicUrl(text, url);
    }

    /// <summary>The URL of a dashboard that listens on a port.</summary>
    internal PublicUrl At(int port) => new(WithPort(_text, port), new Uri(WithPort(_text, port)));

    /// <summary>
    /// Whether the URL names the Host of a request. Jupyter passes on the browser's, and Open OnDemand sends the node
    /// that its path names, as in <c>/node/HOST/PORT/</c>.
    /// </summary>
    internal bool Names(HostString host) => host.Host.Equals(_url.Host, StringComparison.OrdinalIgnoreCase)
        || $"{Prefix}/".Contains($"/{host.Host}/{host.Port}/", StringComparison.OrdinalIgnoreCase);

    private static string WithPort(string text, int port) =>
        text.Replace(PortPlaceholder, $"{port}", StringComparison.Ordinal);
}
