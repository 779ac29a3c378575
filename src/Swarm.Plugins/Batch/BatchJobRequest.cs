using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;
using Swarm.Plugins.Map;
using Swarm.Plugins.Python;

namespace Swarm.Plugins.Batch;

/// <summary>
/// An activity's batch job request, parsed from its options and resources. All problems are collected together.
/// </summary>
internal sealed partial class BatchJobRequest
{
    private static readonly string[] s_known =
    [
        "nodes", "tasks-per-node", "queue", "partition", "account", "qos", "licenses", "constraint", "reservation",
        "exclusive", "walltime", "launcher", "shell", "flags", "conda", "venv", MpiLaunch.Option,
        "elements", "at-once", "each", "count", MapResumeStore.Option,
    ];

    private readonly ActivitySpec _activity;
    private readonly List<string> _problems = [];
    private readonly ElementTable? _table;

    internal BatchJobRequest(ActivitySpec activity, IBatchSystem system)
    {
        _activity = activity;
        int nodes = Number("nodes");
        int tasks = Number("tasks-per-node");
        Needs = new JobRequirements
        {
            Nodes = nodes,
            TasksPerNode = tasks,
            CoresPerTask = (int)Divide("cores", (activity.Resources.MilliCores + 999) / 1000, nodes * tasks),
            MemoryMib = (activity.Resources.MemoryBytes / nodes + (1 << 20) - 1) >> 20,
            GpusPerNode = (int)Divide("gpus", activity.Resources.Gpus, nodes),
            IsExclusive = Text("exclusive") is "yes" or "true",
            Walltime = ReadWalltime() ?? activity.TimeLimit,
            Queue = Text("partition") + Text("queue"),
            Account = Text("account"),
            Qos = Text("qos"),
            Licenses = Text("licenses"),
            Constraint = Text("constraint"),
            Reservation = Text("reservation"),
            Flags = SplitFlags(Text("flags"), system.KeepsQuotes),
        };
        _table = ElementTable.IsIn(activity) ? ElementTable.Read(activity, _problems) : null;
        Elements = _table?.Count ?? (Text("elements").Length > 0 ? Number("elements") : 0);
        AtOnce = Text("at-once").Length > 0 ? Number("at-once") : 0;
        if (Elements > 0)
        {
            _problems.AddRange(system.ValidateArray(Needs, AtOnce));
        }

        _problems.AddRange(MapResumeStore.Check(activity, isMap: Elements > 0));
        _problems.AddRange(activity.Environment.Keys
            .Where(name => name.StartsWith(JobScript.ReservedPrefix, StringComparison.Ordinal))
            .Select(name => $"its variable '{Printable.Of(name)}' is reserved for the job script; rename it"));

        // The MPI lines run outside the sandbox, so they see the activity's PATH only if a launcher does too.
        string[] launcher = Words("launcher");
        string mpi = MpiLaunch.IsEnabled(activity.Options) ? MpiLaunch.ScriptOf(Needs, launcher) : "";
        Prologue = system.Prologue(Needs, launcher) + (launcher.Length == 0 ? mpi : "");
        MpiSetup = launcher.Length == 0 ? "" : mpi;
        CheckProgram();
        _problems.AddRange(system.Validate(Needs));
        _problems.AddRange(UnknownOptions.In(activity, s_known));
    }

    /// <summary>What the job needs.</summary>
    internal JobRequirements Needs { get; }

    /// <summary>The batch system's own lines for the job's script.</summary>
    internal string Prologue { get; }

    /// <summary>The lines of <see cref="MpiLaunch"/> that follow the activity's variables.</summary>
    internal string MpiSetup { get; }

    /// <summary>The command of one element, with the map's values substituted.</summary>
    internal IReadOnlyList<string> ArgumentsOf(int element, IReadOnlyList<string> arguments) =>
        _table?.Fill(arguments, element) ?? arguments;

    /// <summary>The number of array elements; 0 for a single job.</summary>
    internal int Elements { get; }

    /// <summary>How many elements may run at once; 0 for no limit.</summary>
    internal int AtOnce { get; }

    /// <summary>The validation problems.</summary>
    internal IReadOnlyList<string> Problems => _problems;

    /// <summary>The shell line that runs the program, replacing the shell that reads it.</summary>
    /// <param name="arguments">The program and its arguments.</param>
    /// <param name="enclosure">The sandbox or container wrapper on each node; null for none.</param>
    internal string Command(IReadOnlyList<string> arguments, Enclosure? enclosure = null)
    {
        IEnumerable<string> program = _activity.Options.TryGetValue("shell", out string? shell)
            ? [shell, "-c", new Shell.BashScript(shell, _activity.Arguments[0]).Text]
            : Function.BundledRuntime.Resolve(arguments);
        string run = enclosure is { IsContainer: true } ? "exec" : JobScript.RunFunction;
        string[] launcher = [.. Words("launcher"), .. JobSignals.TaskPrefixOf(_activity)];
        string[] environment = PythonEnvironment.PrefixOf(_activity);
        return $"{run} {JobScript.Quote([.. launcher, .. enclosure?.Words ?? [], .. environment, .. program])}";
    }

    /// <summary>How a job could run code outside its sandbox or container, with the remedy; else null.</summary>
    /// <remarks>Plain launchers run nothing else, but environment variables can change that.</remarks>
    internal static string? GetEscape(ActivitySpec activity)
    {
        if (!SplitFlags(activity.Options.GetValueOrDefault("flags", ""), keepsQuotes: true)
            .All(flag => SignalFlag().IsMatch(flag)))
        {
            return "the option flags acts outside the sandbox; remove it, or keep only a warning such as "
                + "--signal=B:USR1@300";
        }

        string[] launcher =
            activity.Options.GetValueOrDefault("launcher", "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (launcher.Length == 0)
        {
            return null;
        }

        if (!PlainLauncher().IsMatch(string.Join(' ', launcher)))
        {
            return "its launcher runs outside the sandbox; use srun, mpirun or mpiexec with at most -n and --mpi";
        }

        return activity.Environment.Keys.Any(name => name != TriggerInputs.TimeVariable)
            ? "its launcher would read its variables outside the sandbox; put 'env NAME=VALUE' before the program"
            : null;
    }

    // The job's script handles these signals, and only passes them on.
    [GeneratedRegex(@"^--signal=(B:)?(SIG)?(USR1|USR2|TERM|INT)(@[0-9]{1,5})?\z")]
    private static partial Regex SignalFlag();

    [GeneratedRegex("^(srun|mpirun|mpiexec)( (-np? [0-9]+|--ntasks=[0-9]+|--mpi=[a-z0-9_]+))*$")]
    private static partial Regex PlainLauncher();

    // Quotes group words as in a shell. One that is not closed is an ordinary character.
    [GeneratedRegex("""(?>"[^"]*"|'[^']*'|[^ ])+""")]
    private static partial Regex Flag();

    [GeneratedRegex(@"""([^""]*)""|'([^']*)'")]
    private static partial Regex Quoted();

    private static string[] SplitFlags(string text, bool keepsQuotes) =>
        [.. Flag().Matches(text).Select(flag => keepsQuotes ? flag.Value : Quoted().Replace(flag.Value, "$1$2"))];

    private void CheckProgram()
    {
        if (_activity.Arguments.Count == 0 || _activity.Arguments[0].Length == 0)
        {
            _problems.Add("it names no program; give a program and its arguments");
        }

        if (Text(MpiLaunch.Option) is not ("" or "yes" or "true" or "no" or "false") and var mpi)
        {
            _problems.Add($"the option {MpiLaunch.Option} is '{Printable.Of(mpi)}'; write yes or no");
        }

        if (_activity.Options.ContainsKey("shell") && _activity.Arguments.Count > 1)
        {
            _problems.Add("the option shell takes exactly one argument, the whole command line");
        }

        if (Text("conda").Length > 0 && Text("venv").Length > 0)
        {
            _problems.Add("it names a venv and a conda environment; choose one");
        }
    }

    private string Text(string option) => _activity.Options.GetValueOrDefault(option, "");

    private string[] Words(string option) => Text(option).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private int Number(string option)
    {
        if (Text(option) is not { Length: > 0 } text)
        {
            return 1;
        }

        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0)
        {
            return number;
        }

        _problems.Add($"the option {option} is '{Printable.Of(text)}'; write a whole number above 0");
        return 1;
    }

    // An activity's resources are totals over all its nodes.
    private long Divide(string what, long all, int parts)
    {
        if (all > 0 && all % parts != 0 && all != 1)
        {
            _problems.Add($"its {all} {what} cannot be divided by {parts}; request a multiple");
        }

        return all == 0 ? 0 : Math.Max(1, all / parts);
    }

    private TimeSpan? ReadWalltime()
    {
        TimeSpan? time = BatchSystems.WalltimeOf(_activity);
        if (time is null && Text(BatchSystems.WalltimeOption) is { Length: > 0 } text)
        {
            _problems.Add($"the option walltime is '{Printable.Of(text)}'; write 1:30:00, 48:00:00 or 2-00:00:00");
        }

        return time;
    }
}
