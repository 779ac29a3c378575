namespace Swarm.Plugins;

/// <summary>A webhook whose URL or token is a secret.</summary>
public sealed record WebhookEndpointOptions
{
    /// <summary>The name by which campaigns call it. Required.</summary>
    public string Name { get; init; } = "";

    /// <summary>The file with its URL, readable by its owner only. Required.</summary>
    public string? UrlFile { get; init; }

    /// <summary>The file with a bearer token, readable by its owner only. Default none.</summary>
    public string? TokenFile { get; init; }
}
