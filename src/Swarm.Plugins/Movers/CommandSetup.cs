using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A storage tool on this machine, with the schemes that it serves.</summary>
/// <param name="Name">The name of its mover.</param>
/// <param name="Schemes">The schemes.</param>
/// <param name="Tool">The commands.</param>
/// <param name="Programs">The full paths of the programs that were found, by their names.</param>
internal sealed record CommandSetup(
    string Name, IReadOnlyList<string> Schemes, StorageTool Tool, IReadOnlyDictionary<string, string> Programs)
{
    /// <summary>The preset that turns schemes off.</summary>
    internal const string NoPreset = "none";

    /// <summary>The programs that were not found.</summary>
    internal IEnumerable<string> Missing => Tool.Programs.Where(program => !Programs.ContainsKey(program));

    /// <summary>The movers of the configured commands, and of the presets whose programs are installed.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="taken">The schemes of the site's own movers, which no preset serves.</param>
    /// <param name="tools">The agent's services.</param>
    internal static IEnumerable<IDataMover> MoversOf(MoverOptions options, IEnumerable<string> taken, MoverTools tools)
    {
        string[] configured = [.. taken, .. options.Commands.SelectMany(one => one.Schemes)];
        IEnumerable<CommandSetup> own = options.Commands
            .Where(one => one.Preset != NoPreset && !CommandProblems.Of(one).Any())
            .Select(one => Find(one.Schemes[0], one.Schemes, ToolOf(one), one.Paths));
        IEnumerable<CommandSetup> presets = StorageSchemes.Presets
            .Select(one => Find(one.Key, [.. one.Value.Except(configured)], StoragePresets.Find(one.Key)!, []))
            .Where(one => one.Schemes.Count > 0 && !one.Missing.Any() && !IsSiteGenerator(one));
        return own.Concat(presets).Select(setup => new CommandMover(
            setup,
            [.. options.CommandCredentials.Where(one => setup.Schemes.Contains(one.Prefix.Split("://")[0]))],
            tools));
    }

    /// <summary>A credential's prefix as references have it, without doubled slashes, and with a final one.</summary>
    /// <exception cref="FormatException">It is malformed, or has neither a host nor a path.</exception>
    internal static string Normalize(string prefix) =>
        prefix.Split("://", 2) is [var scheme, not "/" and var rest]
            ? $"{StorageSchemes.UrlOf(scheme, rest).Url}/" : prefix;

    private static CommandSetup Find(
        string name, IReadOnlyList<string> schemes, StorageTool tool, IReadOnlyList<string> folders) => new(
        name,
        schemes,
        tool,
        (from program in tool.Programs
         let path = folders.Select(folder => Path.Combine(folder, program))
             .FirstOrDefault(File.Exists) ?? ToolSearch.Find(program)
         where path is not null
         select KeyValuePair.Create(program, path)).ToDictionary());

    // Debian's "pelican" is a Python program that builds web sites.
    private static bool IsSiteGenerator(CommandSetup setup)
    {
        try
        {
            return setup.Programs.GetValueOrDefault("pelican") is { } path
                && File.ReadLines(path).FirstOrDefault() is ['#', '!', .. var interpreter]
                && interpreter.Contains("python", StringComparison.Ordinal);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // A script would have to be readable.
            return false;
        }
    }

    private static StorageTool ToolOf(CommandOptions options) => StoragePresets.Find(options.Preset ?? "") ?? new()
    {
        Get = options.Get,
        Put = options.Put,
        Rename = options.Rename,
        Remove = options.Remove,
        List = options.List,
        Parse = (text, _, _) => StorageListing.OfPlain(text),
        Classify = result => StoragePresets.ByExitCode(result, options.MissingExitCode, options.UnreachableExitCode),
    };
}
