using System.Text.RegularExpressions;

namespace Swarm.Cli.Pegasus.Definitions;

/// <summary>The replicas, transformations, containers and sites of one file.</summary>
internal sealed class Catalog
{
    internal Dictionary<string, Replica> Replicas { get; } = [];

    /// <summary>
    /// Replicas for all names that match; their paths can contain the groups <c>[0]</c>, <c>[1]</c>, ….
    /// </summary>
    internal List<(Regex Pattern, Replica Replica)> Patterns { get; } = [];

    /// <summary>The transformations by their name without namespace and version.</summary>
    internal Dictionary<string, List<Transformation>> Transformations { get; } = [];

    internal Dictionary<string, Container> Containers { get; } = [];

    internal OrderedDictionary<string, Profiles> Sites { get; } = [];
}
