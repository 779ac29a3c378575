using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A program of the transformation catalog.</summary>
/// <param name="Name">Its logical name.</param>
/// <param name="Requires">The programs that it calls.</param>
/// <param name="Sites">Where it is.</param>
/// <param name="At">Where it is defined.</param>
internal sealed record Transformation(
    TransformationName Name, IReadOnlyList<TransformationName> Requires, List<TransformationSite> Sites, Position At)
{
    /// <summary>Whether a site has an entry of its own, or can stage the program.</summary>
    internal bool IsListedFor(string site) => Sites.Exists(entry => entry.File.Site == site || entry.IsStageable);

    /// <summary>The entry that a site uses: its own, a stageable one, or else one that comes in a container.</summary>
    internal TransformationSite? EntryAt(string site) =>
        Sites.Find(entry => entry.File.Site == site) ?? Sites.Find(entry => entry.IsStageable)
        ?? Sites.Find(entry => entry.Container is not null);
}
