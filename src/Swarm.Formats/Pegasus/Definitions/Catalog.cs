using System.Text.RegularExpressions;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The replicas, transformations, containers and sites of one file.</summary>
internal sealed class Catalog
{
    public Dictionary<string, Replica> Replicas { get; init; } = [];

    /// <summary>
    /// Replicas for all names that match; their paths can contain the groups <c>[0]</c>, <c>[1]</c>, ….
    /// </summary>
    public List<KeyValuePair<Regex, Replica>> Patterns { get; init; } = [];

    /// <summary>The transformations by their name without namespace and version.</summary>
    public Dictionary<string, List<Transformation>> Transformations { get; init; } = [];

    public Dictionary<string, Container> Containers { get; init; } = [];

    public OrderedDictionary<string, Profiles> Sites { get; init; } = [];

    public List<SiteDirectory> Directories { get; init; } = [];
}
