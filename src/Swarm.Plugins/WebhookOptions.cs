namespace Swarm.Plugins;

/// <summary>The webhooks that campaigns may call from an agent. Without hosts and endpoints it calls none.</summary>
public sealed record WebhookOptions
{
    /// <summary>
    /// The hosts that a campaign's URL may name: <c>host</c> for HTTPS on port 443, or <c>host:port</c> for HTTP or
    /// HTTPS on that port. Default none.
    /// </summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Webhooks that campaigns name, so that their URLs and tokens stay on this agent. Default none.</summary>
    public IReadOnlyList<WebhookEndpointOptions> Endpoints { get; init; } = [];

    /// <summary>How long one request may take. Default 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The configuration errors, each with its key.</summary>
    public IEnumerable<string> GetProblems()
    {
        foreach (string host in Hosts.Where(host => Webhook.WebhookPlugin.ParseHost(host) is null))
        {
            yield return $"'webhooks.hosts' has '{Model.Printable.Of(host, 60)}'; write HOST or HOST:PORT";
        }

        if (Endpoints.Any(one => !Model.AgentId.TryParse(one.Name, out _) || string.IsNullOrEmpty(one.UrlFile))
            || Endpoints.DistinctBy(one => one.Name).Count() < Endpoints.Count)
        {
            yield return "'webhooks.endpoints' needs a urlFile and a different name in a-z, 0-9, '-' and '_' for each";
        }

        if (Timeout <= TimeSpan.Zero || Timeout > TimeSpan.FromHours(1))
        {
            yield return "'webhooks.timeout' is out of range; more than 0, up to 1 hour is allowed";
        }
    }

    /// <summary>The plugin that calls them; null if none is configured.</summary>
    /// <param name="http">The agent's proxy settings.</param>
    public IActivityPlugin? CreatePlugin(HttpOptions http) =>
        Hosts.Count + Endpoints.Count == 0 ? null : new Webhook.WebhookPlugin(this, new Movers.HttpTransport(http));
}
