namespace Swarm.Agent.Fabric;

/// <summary>The services that stage the inputs of one attempt.</summary>
/// <param name="Store">The content store.</param>
/// <param name="Fetcher">Fetches missing content.</param>
/// <param name="Ports">The data plane's dependencies.</param>
/// <param name="Travel">Tracks the attempt's transfers.</param>
/// <param name="InUse">The attempt's pins; pin a blob before looking it up.</param>
internal sealed record FabricTools(
    DiskContentStore Store, ContentFetcher Fetcher, FabricPorts Ports, Travel Travel, ContentPins.Use InUse)
{
    /// <summary>Fetches small blobs in batches.</summary>
    internal required SmallContents Small { get; init; }

    /// <summary>Fetches from external locations.</summary>
    internal required RemoteFetcher Remote { get; init; }
}
