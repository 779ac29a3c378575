using System.Net;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A proxy with exceptions that include their subdomains, as curl reads <c>no_proxy</c>.</summary>
internal sealed class BypassingProxy(IWebProxy proxy, IReadOnlyList<string> exceptions) : IWebProxy
{
    /// <inheritdoc/>
    public ICredentials? Credentials { get; set; } = proxy.Credentials;

    /// <inheritdoc/>
    public Uri? GetProxy(Uri destination) => proxy.GetProxy(destination);

    /// <inheritdoc/>
    public bool IsBypassed(Uri host) => proxy.IsBypassed(host) || exceptions.Any(one => one == "*"
        || (IPAddress.TryParse(host.Host, out IPAddress? address) && address.Equals(HostPort.ReadAddress(one)))
        || $".{host.Host}".EndsWith($".{one.TrimStart('*', '.')}", StringComparison.OrdinalIgnoreCase));
}
