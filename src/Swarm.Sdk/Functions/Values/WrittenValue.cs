using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Values;

/// <summary>What a <see cref="GraphWriter"/> has found in one value.</summary>
/// <param name="type">Its declared type.</param>
internal sealed class WrittenValue(Type type)
{
    private List<(Place Later, Place First)>? _aliases;

    internal Type Type => type;

    /// <summary>Whether it has a form that release 0.4.0 cannot read. From then on, no object is repeated.</summary>
    internal bool IsGraph { get; set; }

    internal bool IsComplete { get; set; }

    /// <summary>The first position in the paths of its parts.</summary>
    internal int Number { get; set; }

    internal void AddAlias(Place later, Place first) => (_aliases ??= []).Add((later, first));

    /// <summary>Its aliases, each a pair of paths: that of a repeated object, and that of the first.</summary>
    /// <param name="item">Its position in the list of a map's results; null if it stands alone.</param>
    internal JsonNode[] AliasesAt(int? item = null) => _aliases is null ? []
        : [.. _aliases.Select(alias => new JsonArray(PathOf(alias.Later, item), PathOf(alias.First, item)))];

    private static JsonArray PathOf(Place place, int? item)
    {
        int[] start = item is { } index ? [place.Value.Number, index] : [place.Value.Number];
        IEnumerable<int> steps = place.Outwards().Reverse().Skip(1).Select(one => one.Position);
        return [.. start.Concat(steps).Select(one => (JsonNode)one)];
    }
}
