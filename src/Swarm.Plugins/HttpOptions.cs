namespace Swarm.Plugins;

/// <summary>How an agent reaches web servers. The proxy settings also apply to S3 and Globus.</summary>
public sealed record HttpOptions
{
    /// <summary>
    /// The proxy, as <c>http://host:port</c>. Default: the agent's variables <c>https_proxy</c>, <c>http_proxy</c>,
    /// <c>all_proxy</c> and <c>no_proxy</c>. It also serves S3 and Globus.
    /// </summary>
    public string? Proxy { get; init; }

    /// <summary>Hosts and domains that are reached without <see cref="Proxy"/>. Default none.</summary>
    public IReadOnlyList<string> NoProxy { get; init; } = [];

    /// <summary>The user name for <see cref="Proxy"/>. Default none.</summary>
    public string? ProxyUser { get; init; }

    /// <summary>The file with that user's password, readable by its owner only. Default none.</summary>
    public string? ProxyPasswordFile { get; init; }

    /// <summary>Credentials for protected URLs. The longest matching prefix applies. Default none.</summary>
    public IReadOnlyList<HttpCredentialOptions> Credentials { get; init; } = [];
}
