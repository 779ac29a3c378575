namespace Swarm.Plugins;

/// <summary>The agent's Globus settings: an application identity and a collection for its own disk.</summary>
public sealed record GlobusOptions
{
    /// <summary>
    /// The client id of an application registered with Globus. Default none, which disables Globus transfers.
    /// </summary>
    public string? ClientId { get; init; }

    /// <summary>
    /// The file with that application's secret, readable by its owner only. Default none.
    /// </summary>
    public string? SecretFile { get; init; }

    /// <summary>The id of the collection that exposes this machine's disk to Globus. Default none.</summary>
    public string? Collection { get; init; }

    /// <summary>
    /// The local folder that the collection exposes as <c>/</c>; <c>fabric.root</c> must be inside it. Default
    /// <c>/</c>.
    /// </summary>
    public string Base { get; init; } = "/";

    /// <summary>The URL of Globus Auth. Default: the Globus service; override it only for tests.</summary>
    public string AuthUrl { get; init; } = "https://auth.globus.org";

    /// <summary>The URL of the Globus Transfer API. Default: the Globus service; override it only for tests.</summary>
    public string TransferUrl { get; init; } = "https://transfer.api.globus.org/v0.10";
}
