using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Checks the settings of storage commands.</summary>
internal static class CommandProblems
{
    /// <summary>The configuration errors, each with its key.</summary>
    internal static IEnumerable<string> Of(MoverOptions options) =>
    [
        .. options.Commands.SelectMany((one, i) => Of(one).Select(what => $"'movers.commands.{i}' {what}")),
        .. options.Commands.SelectMany(one => one.Schemes).CountBy(scheme => scheme).Where(one => one.Value > 1)
            .Select(one => $"'movers.commands' has the scheme '{Printable.Of(one.Key, 60)}' twice; remove one"),
        .. options.CommandCredentials.SelectMany(
            (one, i) => Of(one).Select(what => $"'movers.commandCredentials.{i}' {what}")),
    ];

    /// <summary>The errors of one entry.</summary>
    internal static IEnumerable<string> Of(CommandOptions options)
    {
        IReadOnlyList<string>[] commands = [options.Get, options.Put, options.Rename, options.Remove, options.List];
        bool hasOwn = commands.Any(one => one.Count > 0)
            || (options.MissingExitCode ?? options.UnreachableExitCode) is not null;
        (bool IsWrong, string Problem)[] rules =
        [
            (options.Schemes.Count == 0 || !options.Schemes.All(StorageSchemes.CanBe),
                "needs 'schemes' in a-z, 0-9, '-' and '_', and none that is built in"),
            (options.Preset is not (null or CommandSetup.NoPreset) && StoragePresets.Find(options.Preset) is null,
                $"has an unknown preset; write {string.Join(", ", StorageSchemes.Presets.Keys)} or none"),
            (options.Preset is not null && hasOwn, "has a preset and commands or exit codes; remove one of them"),
            (options.Preset is null && !Has(options.Get, "{file}"), "needs a preset, or a 'get' with {file}"),
            (options.Put.Count > 0 && !Has(options.Put, "{file}"), "has a 'put' without {file}; add that argument"),
            (options is { Put.Count: > 0, List.Count: 0, MissingExitCode: null },
                "has a 'put', but could not tell whether it overwrites a file; add 'list', or the 'missingExitCode' of "
                    + "its 'get'"),
            (options.Rename.Count > 0 && !Has(options.Rename, "{toUrl}") && !Has(options.Rename, "{toPath}"),
                "has a 'rename' without {toUrl} or {toPath}; add that argument"),
            (commands.Any(command => command.Where((word, i) => StorageTool.Placeholder.IsMatch(word)
                    && (i == 0 || word.Any(char.IsWhiteSpace))).Any()),
                "has a placeholder in a program or in text with spaces, where a URL could become code; write the "
                    + "command as a list, with each placeholder in an argument of its own"),
            (!options.Paths.All(Path.IsPathRooted), "has relative 'paths'; write absolute ones"),
        ];
        return rules.Where(rule => rule.IsWrong).Select(rule => rule.Problem);

        static bool Has(IReadOnlyList<string> command, string placeholder) =>
            command.Any(word => word.Contains(placeholder, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Of(CommandCredentialOptions login)
    {
        (bool IsWrong, string Problem)[] rules =
        [
            (!IsPrefix(login.Prefix),
                "needs a prefix with a scheme that is not built in, and with a host, so that no user can send the "
                    + "login to another server; write SCHEME://HOST/PATH, or SCHEME:/// for URLs without a host"),
            (login.Owners.Count == 0, $"is for nobody: {OwnerList.Required}"),
            (login.Variables.Any(one => one.IndexOf('=', StringComparison.Ordinal) < 1),
                "has a malformed variable; write NAME=VALUE"),
            ((login.SecretVariable is null) != (login.SecretFile is null), "needs both secretVariable and secretFile"),
        ];
        return rules.Where(rule => rule.IsWrong).Select(rule => rule.Problem);
    }

    private static bool IsPrefix(string prefix)
    {
        try
        {
            return prefix.Split("://", 2) is [var scheme, _] && StorageSchemes.CanBe(scheme)
                && CommandSetup.Normalize(prefix).Length > 0;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
