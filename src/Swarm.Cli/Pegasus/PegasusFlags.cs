using System.CommandLine;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Pegasus;

/// <summary>The command line options for Pegasus workflows.</summary>
internal sealed class PegasusFlags
{
    private const string Prefix = "For a Pegasus workflow: ";

    private readonly Option<string[]> _replicas = Repeatable("--replica-catalog", "FILE", "a replica catalog");
    private readonly Option<string[]> _transformations =
        Repeatable("--transformation-catalog", "FILE", "a transformation catalog");

    private readonly Option<string[]> _siteCatalogs = Repeatable("--site-catalog", "FILE", "a site catalog");
    private readonly Option<string[]> _inputs =
        Repeatable("--input-dir", "DIR", "a folder with input files under their logical names");

    private readonly Option<string[]> _sites =
        Repeatable("--site", "SITE=PLACE", "run a site's jobs on an agent or on tag:NAME");

    private readonly Option<string[]> _executionSites = Repeatable("--sites", "SITE,...", "the sites that run jobs");

    private readonly Option<string[]> _clustering = Repeatable("--cluster", "HOW", "how jobs are merged")
        .AcceptOnlyFromAmong("horizontal", "label", "whole");

    private readonly Option<string[]> _images =
        Repeatable("--image", "NAME=FILE", "a local archive for a container or a registry image");

    private readonly Option<string?> _properties = new("--conf")
    {
        Description = Prefix + "properties that override pegasus.properties and ~/.pegasusrc",
        HelpName = "FILE",
    };

    private readonly Option<string?> _arguments = new Option<string?>("--args")
    {
        Description = Prefix + "split arguments as Pegasus does (the default), keep each exact, or use a shell",
    }.AcceptOnlyFromAmong("pegasus", "exact", "shell");

    private readonly Option<string?> _programs = new("--transformations-dir")
    {
        Description = Prefix + "a folder of programs that need no catalog; by default transformations",
        HelpName = "DIR",
    };

    private readonly Option<bool> _asPegasus =
        Switch("--as-pegasus", "plan as pegasus-plan does, with batch sites, sharedfs, mounts and data reuse");

    private readonly Option<bool> _force = Switch("--force", "also run the jobs whose outputs have replicas");
    private readonly Option<bool> _strict = Switch("--strict", "warnings are errors");
    private readonly Option<bool> _allWarnings = Switch("--all-warnings", "also list those that change no result");

    private Option[] All =>
    [
        _replicas, _transformations, _siteCatalogs, _properties, _inputs, _sites, _images, _arguments, _strict,
        _allWarnings, _programs, _asPegasus, _executionSites, _force, _clustering,
    ];

    /// <summary>
    /// Removes these options and those for pipelines if the command line names a C# program, which then receives them.
    /// </summary>
    internal static RootCommand LeaveToProgram(RootCommand root, string[] args)
    {
        string[] own = [.. args.TakeWhile(argument => argument != "--")];
        if (own.FirstOrDefault(one => PegasusFile.HasYamlName(one) || ProgramFile.Is(one)) is { } file
            && !PegasusFile.HasYamlName(file))
        {
            foreach (Command command in root.Subcommands.SelectMany(noun => noun.Subcommands))
            {
                Option[] flags = [.. command.Options.Where(IsFlag)];
                Array.ForEach(flags, flag => command.Options.Remove(flag));
            }
        }

        return root;

        static bool IsFlag(Option option) => option.Description is { } text
            && (text.StartsWith(Prefix, StringComparison.Ordinal)
                || text.StartsWith(Campaign.PipelineFlags.Prefix, StringComparison.Ordinal));
    }

    internal Command AddTo(Command command)
    {
        Array.ForEach(All, command.Options.Add);
        return command;
    }

    /// <summary>The options for a campaign file.</summary>
    /// <exception cref="FormatException">An option is malformed, or does not apply to the file.</exception>
    internal PegasusImport Read(ParseResult parsed, FileInfo? file, IReadOnlyList<string> programArguments)
    {
        bool isWorkflow = file is not null && PegasusFile.IsWorkflow(file);
        if (!isWorkflow && All.FirstOrDefault(flag => parsed.GetResult(flag) is { Implicit: false }) is { } given)
        {
            throw new FormatException($"{given.Name} applies only to a Pegasus workflow (.yml). Leave it out.");
        }

        if (isWorkflow && programArguments is [{ } extra, ..])
        {
            throw new FormatException(
                $"'{Printable.Of(extra, 60)}' is not an option for a Pegasus workflow. --help lists the options.");
        }

        return ManagedRuntime.IsPresent && isWorkflow ? ReadGiven(parsed) : new PegasusImport();
    }

    private static Option<bool> Switch(string name, string description) =>
        new(name) { Description = Prefix + description };

    private static Option<string[]> Repeatable(string name, string value, string description) =>
        new(name) { Description = $"{Prefix}{description}; repeatable", HelpName = value };

    private static Dictionary<string, string> Pairs(ParseResult parsed, Option<string[]> option)
    {
        Dictionary<string, string> pairs = [];
        foreach (string pair in parsed.GetValue(option) ?? [])
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, { Length: > 0 } value] || !pairs.TryAdd(key, value))
            {
                throw new FormatException(
                    $"{option.Name} is '{Printable.Of(pair)}'. Write {option.HelpName}, once for each name.");
            }
        }

        return pairs;
    }

    private PegasusImport ReadGiven(ParseResult parsed) => new()
    {
        Options = new PegasusOptions
        {
            Catalogs = [.. new[] { _replicas, _transformations, _siteCatalogs }.SelectMany(one => Paths(parsed, one))],
            Properties = parsed.GetValue(_properties) is { } named ? Existing(_properties, named) : null,
            InputFolders = [.. Paths(parsed, _inputs)],
            Sites = Pairs(parsed, _sites).ToDictionary(pair => pair.Key, pair => Placement.Parse(pair.Value)),
            Images = Pairs(parsed, _images).ToDictionary(pair => pair.Key, pair => Existing(_images, pair.Value)),
            UsesShell = parsed.GetValue(_arguments) == "shell",
            KeepsWords = parsed.GetValue(_arguments) == "exact",
            IsStrict = parsed.GetValue(_strict),
            CurrentFolder = Environment.CurrentDirectory,
            VariableNames = [.. Environment.GetEnvironmentVariables().Keys.Cast<string>()],
            TransformationsFolder = parsed.GetValue(_programs) is { } programs ? Existing(_programs, programs) : null,
            FollowsPlanner = parsed.GetValue(_asPegasus),
            Clustering = Words(parsed, _clustering),
            IsForced = parsed.GetValue(_force),
            ExecutionSites = Words(parsed, _executionSites),
            ShowsAllWarnings = parsed.GetValue(_allWarnings),
        },
    };

    private static IEnumerable<string> Paths(ParseResult parsed, Option<string[]> option) =>
        (parsed.GetValue(option) ?? []).Select(path => Existing(option, path));

    private static string[] Words(ParseResult parsed, Option<string[]> option) =>
        [.. (parsed.GetValue(option) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries))];

    private static bool IsFolder(Option option) => option.HelpName == "DIR";

    private static string Existing(Option option, string path) =>
        (IsFolder(option) ? Directory.Exists(path) : File.Exists(path))
            ? Path.GetFullPath(path)
            : throw new FormatException(
                $"{option.Name}: there is no {(IsFolder(option) ? "folder" : "file")} '{Printable.Of(path, 300)}'. "
                + "Correct the path.");
}
