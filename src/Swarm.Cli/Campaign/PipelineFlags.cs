using System.CommandLine;
using Swarm.Formats.Pipelines;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Campaign;

/// <summary>
/// The options for pipelines on one command line. They are read here and not by the parser, because they apply only to
/// a campaign in C#, whose SDK reports their problems.
/// </summary>
internal sealed class PipelineFlags
{
    /// <summary>How the description of each of them begins.</summary>
    internal const string Prefix = "For a C# campaign: ";

    private static readonly (string Name, string Value, string Description)[] s_all =
    [
        ("--params", "FILE", "the values of its parameters, in YAML or JSON"),
        ("--shared-params", "FILE", "the same for a file that also has the keys of other programs; --params wins"),
        ("--profile", "FILE", "resources, placement, batch options and environments by step; repeatable"),
        ("--until", "STEP", "stop after this step; repeatable"),
        ("--rerun", "STEP", "resume, and run this step again in any case; repeatable"),
    ];

    private readonly string[] _args;
    private readonly int _file;
    private readonly List<Flag> _flags = [];

    /// <summary>Finds the options in a command line.</summary>
    internal PipelineFlags(string[] args)
    {
        _args = args;
        string[] own = [.. args.TakeWhile(argument => argument != "--")];
        _file = own.Contains("campaign") || own.Contains("trigger")
            ? Array.FindIndex(own, ProgramFile.Is) : -1;
        for (int i = 0; i < own.Length && _file >= 0; i++)
        {
            string[] parts = own[i].Split('=', 2);
            if (s_all.Any(one => one.Name == parts[0]))
            {
                bool takesNext = parts.Length == 1 && i + 1 != _file && own.ElementAtOrDefault(i + 1) is [not '-', ..];
                string? value = takesNext ? own[i + 1] : parts.ElementAtOrDefault(1);
                _flags.Add(new Flag(i, takesNext ? 2 : 1, parts[0], value));
            }
        }

        Following = _file < 0 ? [] : [.. own.Skip(_file + 1).Select(argument => argument.Split('=')[0])];
    }

    /// <summary>Those of a command that is not run from a command line.</summary>
    internal static PipelineFlags None { get; } = new([]);

    /// <summary>The whole command line.</summary>
    internal IReadOnlyList<string> CommandLine => _args;

    /// <summary>The words between the file and <c>--</c>, without the values after a '='.</summary>
    internal IReadOnlyList<string> Following { get; }

    /// <summary>Whether the command line has any of them.</summary>
    internal bool AreGiven => _flags.Count > 0;

    /// <summary>The paths of the profiles.</summary>
    internal string[] Profiles => ValuesOf("--profile");

    /// <summary>The paths of the files of parameters.</summary>
    internal string[] ParameterFiles => [.. ValuesOf("--shared-params"), .. ValuesOf("--params")];

    /// <summary>The command line for the parser: without these options, or that of the help.</summary>
    internal string[] ForParser => AsksForOwnHelp ? ["campaign", "plan", _args[_file], "--", "--help"]
        : [.. _args.Where((_, i) => !_flags.Any(flag => flag.Covers(i)))];

    // Any other program would run, and might do something.
    private bool AsksForOwnHelp => _file >= 0 && _args.Skip(_file + 1).Any(argument => argument is "--help" or "-h")
        && CampaignSources.DeclaresParameters(_args[_file]);

    /// <summary>Lists the options in a command's help. For a file that is not C#, the command refuses them.</summary>
    internal static Command AddTo(Command command)
    {
        foreach ((string name, string value, string description) in s_all)
        {
            Option<string[]> option = new(name) { Description = Prefix + description, HelpName = value };
            option.Validators.Add(given => given.AddError($"{name} applies only to a campaign in C#. Leave it out."));
            command.Options.Add(option);
        }

        return command;
    }

    /// <summary>Reads their files. The SDK reports the problems, together with those of the campaign.</summary>
    internal PipelineOptions Read(Func<string, string?> environment)
    {
        List<CampaignProblem> problems =
        [
            .. _flags.Where(flag => flag.Value is null or "").Select(flag => new CampaignProblem(
                null,
                $"{flag.Name} has no value",
                $"write {flag.Name} {s_all.First(one => one.Name == flag.Name).Value}")),
        ];
        Dictionary<string, ParameterFile.Value> values = [];
        List<ParameterFile.Value> shared = ReadAll("--shared-params", path => ParameterFile.Read(path, environment));
        List<ParameterFile.Value> own = ReadAll("--params", path => ParameterFile.Read(path, environment));
        foreach (ParameterFile.Value value in shared.Concat(own))
        {
            values[ParameterDraft.KeyOf(value.Name)] = value;
        }

        return new PipelineOptions
        {
            Values = values.Values.Where(one => !one.IsNull).ToDictionary(one => one.Name, one => one.Texts),
            SharedKeys = [.. shared.Select(one => one.Name)],
            Unusable = values.Where(one => one.Value.Problem is not null)
                .ToDictionary(one => one.Key, one => one.Value.Problem!),
            Profile = ReadAll("--profile", path => ProfileFile.Read(path, environment)),
            Until = ValuesOf("--until"),
            Rerun = ValuesOf("--rerun"),
            Problems = problems,
        };

        List<T> ReadAll<T>(string option, Func<string, IEnumerable<T>> read)
        {
            List<T> all = [];
            foreach (string path in ValuesOf(option))
            {
                try
                {
                    all.AddRange(read(path));
                }
                catch (CampaignInvalidException invalid)
                {
                    problems.AddRange(invalid.Problems);
                }
            }

            return all;
        }
    }

    private string[] ValuesOf(string name) =>
        [.. _flags.Where(flag => flag.Name == name && flag.Value is [_, ..]).Select(flag => flag.Value!)];

    /// <summary>One option: its position, its number of words, its name and its value.</summary>
    private sealed record Flag(int Index, int Length, string Name, string? Value)
    {
        internal bool Covers(int index) => index >= Index && index < Index + Length;
    }
}
