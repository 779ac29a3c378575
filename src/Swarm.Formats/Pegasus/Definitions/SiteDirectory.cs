using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A directory of the site catalog.</summary>
/// <param name="Site">The site's name.</param>
/// <param name="Type">Its type as written, such as <c>sharedScratch</c> or <c>localStorage</c>.</param>
/// <param name="Path">Its full path at the site.</param>
/// <param name="PutUrl">The URL of the first file server that accepts files; null for none.</param>
/// <param name="At">Where it is defined.</param>
internal sealed record SiteDirectory(string Site, string Type, string Path, string? PutUrl, Position At);
