namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A site catalog from a repository, whose sites the user's own catalogs change key by key.</summary>
/// <param name="Name">The name of its file.</param>
/// <param name="Catalog">Its entries.</param>
internal sealed record HostedCatalog(string Name, Catalog Catalog);
