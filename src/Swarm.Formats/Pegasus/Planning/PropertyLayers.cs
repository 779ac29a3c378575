using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds the properties of the outermost workflow.</summary>
internal static class PropertyLayers
{
    private const string FileName = "pegasus.properties";

    /// <summary>The properties of all layers; a later one replaces an earlier one.</summary>
    /// <param name="context">The import.</param>
    /// <param name="folder">The workflow's folder.</param>
    /// <param name="home">The user's home folder; null for none.</param>
    internal static Property[] Read(ImportContext context, string folder, string? home)
    {
        PegasusOptions options = context.Options;
        string current = options.CurrentFolder ?? folder;
        string main = Path.GetFullPath(options.Properties ?? Path.Combine(folder, FileName));
        string[] files =
        [
            .. new[] { home }.OfType<string>().Select(one => Path.Combine(one, ".pegasusrc")).Where(File.Exists),
            .. options.PathsOf(FileName, folder).Where(File.Exists).Take(1),
            .. options.Properties is null ? [] : new[] { main },
        ];
        return
        [
            .. files.SelectMany(
                file => context.Loader.ReadProperties(file).Select(one => one with { IsFallback = file != main })),
            .. options.Definitions.Select(one => new Property(one.Key, one.Value, new Position("-D", 0), current)),
        ];
    }
}
