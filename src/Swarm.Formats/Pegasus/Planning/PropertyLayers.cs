using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds the properties of the outermost workflow.</summary>
internal static class PropertyLayers
{
    private const string FileName = "pegasus.properties";
    private const string VariablePrefix = "_PEGASUS__";

    /// <summary>The properties of all layers; a later one replaces an earlier one.</summary>
    /// <param name="context">The import.</param>
    /// <param name="folder">The workflow's folder.</param>
    /// <param name="variable">Reads an environment variable.</param>
    internal static Property[] Read(ImportContext context, string folder, Func<string, string?> variable)
    {
        PegasusOptions options = context.Options;
        string current = options.CurrentFolder ?? folder;
        string main = Path.GetFullPath(options.Properties ?? Path.Combine(folder, FileName));
        string? installed =
            options.FollowsPlanner ? PlannerVariables.Read("PEGASUS_CONF_DIR", variable, options) : null;
        bool isSkipped = options is { FollowsPlanner: true, Properties: not null } && !Path.Exists(main);
        if (isSkipped)
        {
            WarnOfMissing(SourceFile.Shown(main), new Position("--conf", 0), context.Diagnostics);
        }

        string[] files =
        [
            .. Existing(installed, FileName),
            .. Existing(variable("HOME"), ".pegasusrc"),
            .. options.PathsOf(FileName, folder).Where(File.Exists).Take(1),
            .. options.Properties is null || isSkipped ? [] : new[] { main },
        ];
        return
        [
            .. files.SelectMany(
                file => context.Loader.ReadProperties(file).Select(one => one with { IsFallback = file != main })),
            .. from name in options.VariableNames
               where options.FollowsPlanner && name.StartsWith(VariablePrefix, StringComparison.Ordinal)
               let key = name[1..].Replace("__", ".", StringComparison.Ordinal).ToLowerInvariant()
               select new Property(key, variable(name) ?? "", new Position(name, 0), current),
            .. options.Definitions.Select(one => new Property(one.Key, one.Value, new Position("-D", 0), current)),
        ];
    }

    /// <summary>Reports that the file of <c>--conf</c> is absent, which Pegasus' planner allows.</summary>
    internal static void WarnOfMissing(string file, Position at, Diagnostics diagnostics) =>
        diagnostics.Warn(at, $"the properties file {Diagnostics.Quote(file)} does not exist, and counts as empty");

    private static string[] Existing(string? folder, string name) =>
        folder is not null && File.Exists(Path.Combine(folder, name)) ? [Path.Combine(folder, name)] : [];
}
