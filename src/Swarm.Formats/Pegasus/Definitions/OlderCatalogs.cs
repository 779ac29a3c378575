namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The catalog formats of Pegasus 4, and the commands of Pegasus that make them readable.</summary>
internal static class OlderCatalogs
{
    internal const string ConvertSites =
        "convert it with 'pegasus-sc-converter -i sites.xml -o sites.yml'" + Origin;

    internal const string ConvertTransformations =
        "convert it with 'pegasus-tc-converter -i tc.txt -I Text -O YAML -o transformations.yml'" + Origin;

    private const string Origin = ", which comes with Pegasus itself and not with Swarm";

    /// <summary>The default file of each kind of catalog in the older format, and the remedy for it.</summary>
    internal static IReadOnlyList<(string Kind, string File, string Remedy)> Defaults { get; } =
        [("site", "sites.xml", ConvertSites), ("transformation", "tc.txt", ConvertTransformations)];
}
