using System.Text.RegularExpressions;
using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Python;

/// <summary>
/// The Python environment that an activity requests: the interpreter, how to activate it, and the required packages.
/// </summary>
internal sealed class PythonEnvironment
{
    /// <summary>The options that select the environment.</summary>
    internal static readonly string[] Options = ["python", "venv", "conda", "module", "requires"];

    /// <summary>The default interpreter.</summary>
    internal const string DefaultInterpreter = "python3";

    /// <summary>The variable with the agent's configured conda program.</summary>
    internal const string CondaVariable = "SWARM_CONDA";

    /// <summary>The variable with the names of the modules to load.</summary>
    internal const string ModulesVariable = "SWARM_MODULES";
    private const int MaxLength = 1000;

    // Only a login shell defines 'module'. The module names are passed in a variable, and the command as arguments.
    // Its profile sets the host's locale, so the activity's is restored.
    private const string ModuleScript = $$"""
        unset "${!LC_@}"
        for swarm_kept in "${!SWARM_KEPT_@}"; do export "${swarm_kept#SWARM_KEPT_}=${!swarm_kept}"; done
        module load ${{ModulesVariable}} && exec "$@"
        """;

    // A module or a container may provide the tool, so only the process itself can look for it. Conda and mamba 1
    // hold back the output without a flag that the others reject. Without arguments it only looks.
    private const string CondaScript = $$"""
        for swarm_tool in conda "${{CondaVariable}}" "$CONDA_EXE" micromamba "$MAMBA_EXE" mamba; do
          [ -x "$(command -v "$swarm_tool")" ] || continue
          [ $# = 0 ] && exit
          [ "${swarm_tool##*/}" = conda ] && exec "$swarm_tool" run --no-capture-output "$@"
          case $("$swarm_tool" run --help </dev/null 2>&1) in
            *--no-capture-output*) set -- --no-capture-output "$@" ;;
          esac
          exec "$swarm_tool" run "$@"
        done
        echo '{{NoConda}}' >&2
        exit 127
        """;

    private const string VenvScript =
        """VIRTUAL_ENV=$(cd -- "$0" && pwd) && export VIRTUAL_ENV PATH="$VIRTUAL_ENV/bin:$PATH" && exec "$@" """;

    private const string NoConda =
        "there is no conda, mamba or micromamba on PATH; install one, or set execution.conda.program";

    private static readonly Lazy<string> s_driver = new(() => EmbeddedScript.Read("driver.py"));
    private static readonly Regex s_sign = new(@"\s*(,?)\s*([<>=!~]+)\s*", RegexOptions.Compiled);
    private static readonly Regex s_gap = new(@"[,\s]+(?![<>=!~])", RegexOptions.Compiled);

    private readonly List<string> _command;
    private readonly Dictionary<string, string> _environment;
    private readonly ActivityContext _context;

    /// <summary>Reads an activity's options.</summary>
    /// <param name="context">The attempt.</param>
    /// <param name="defaultInterpreter">The interpreter to use if the activity names none.</param>
    internal PythonEnvironment(ActivityContext context, string defaultInterpreter = DefaultInterpreter)
    {
        _context = context;
        _environment = new Dictionary<string, string>(context.Environment, StringComparer.Ordinal);
        bool isHere = Option("venv") is null && Option("conda") is null && Option("module") is null
            && !context.HasOwnPath;
        _command = Activate(
            context.Spec, context.WorkingDirectory, _environment, isHere ? defaultInterpreter : DefaultInterpreter);
    }

    /// <summary>Adds the variables of an activity's Python environment.</summary>
    /// <returns>The words that start a program in that environment, followed by the interpreter.</returns>
    internal static List<string> Activate(
        ActivitySpec spec,
        string workingDirectory,
        Dictionary<string, string> variables,
        string defaultInterpreter = DefaultInterpreter)
    {
        // Unbuffered, so that output appears in the log at once.
        variables["PYTHONUNBUFFERED"] = "1";
        List<string> command = [];
        string program = OptionOf(spec, "python") ?? defaultInterpreter;
        if (OptionOf(spec, "module") is { } modules)
        {
            variables[ModulesVariable] = modules.Replace(',', ' ');
            command.AddRange(["/bin/bash", "-lc", ModuleScript, "bash"]);
            foreach (string name in variables.Keys.Where(key => key is "LANG" or ['L', 'C', '_', ..]).ToArray())
            {
                variables[$"SWARM_KEPT_{name}"] = variables[name];
            }
        }

        command.AddRange(CondaPrefixOf(spec));
        if (OptionOf(spec, "venv") is { } venv)
        {
            string home = Path.GetFullPath(venv, workingDirectory);
            string programs = Path.Combine(home, "bin");
            variables["VIRTUAL_ENV"] = home;
            variables["PATH"] = $"{programs}:{variables.GetValueOrDefault("PATH", "/usr/bin:/bin")}";
            program = Path.Combine(programs, program);
        }

        return [.. command, program];
    }

    /// <summary>The words that start any program in an activity's existing conda or virtual environment.</summary>
    internal static string[] PrefixOf(ActivitySpec spec) =>
        OptionOf(spec, "venv") is { } venv ? ["/bin/sh", "-c", VenvScript, venv] : CondaPrefixOf(spec);

    private static string[] CondaPrefixOf(ActivitySpec spec) => OptionOf(spec, "conda") is { } conda
        ? ["/bin/sh", "-c", CondaScript, "conda", conda.Contains('/') ? "-p" : "-n", conda] : [];

    /// <summary>Validates an activity's Python options.</summary>
    internal static IEnumerable<string> Check(ActivitySpec activity, params string[] others)
    {
        foreach (string problem in UnknownOptions.In(activity, [.. Options, .. others]))
        {
            yield return problem;
        }

        if (activity.Options.ContainsKey("venv") && activity.Options.ContainsKey("conda"))
        {
            yield return "it names a venv and a conda environment; choose one";
        }
    }

    /// <summary>
    /// The process that runs Python with these arguments, in the activity's working directory and with its logs.
    /// </summary>
    internal ProcessSpec Run(params IEnumerable<string> arguments) => new()
    {
        FileName = _command[0],
        Arguments = [.. _command.Skip(1), .. arguments],
        WorkingDirectory = _context.WorkingDirectory,
        Environment = _environment,
        OutputPath = _context.OutputLogPath,
        ErrorPath = _context.ErrorLogPath,
    };

    /// <summary>The process that runs the embedded driver.py.</summary>
    internal ProcessSpec Drive(params IEnumerable<string> arguments) => Run(["-c", s_driver.Value, .. arguments]);

    /// <summary>Checks that the required packages are installed.</summary>
    /// <param name="always">The packages that the plugin itself needs.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    internal async ValueTask<PluginOutcome> RequireAsync(string? always, CancellationToken cancellationToken)
    {
        if (await LacksCondaAsync(cancellationToken))
        {
            return new PluginOutcome(ErrorCode.CannotStart, NoConda);
        }

        string[] requirements = ParseRequirements($"{always},{Option("requires")}");
        if (requirements.Length == 0)
        {
            return PluginOutcome.Done;
        }

        ProcessSpec probe = Drive(["require", .. requirements]) with { OutputPath = null, ErrorPath = null };
        ProcessResult found = await _context.Processes.RunAsync(probe, cancellationToken);
        return found switch
        {
            { End: ProcessEnd.Exited, ExitCode: 0 } => PluginOutcome.Done,
            { End: ProcessEnd.Exited } when found.OutputTail.Length > 0 => new PluginOutcome(
                ErrorCode.CannotStart,
                $"{Printable.Of(found.OutputTail.Trim(), MaxLength)}; install it there, or name another environment "
                + "with .With(\"venv\", …), \"conda\" or \"module\""),
            _ => ProcessOutcome.Describe(found, null),
        };
    }

    // Unlike a failure of the script, this lets a retry prefer another agent.
    private async ValueTask<bool> LacksCondaAsync(CancellationToken cancellationToken)
    {
        if (Option("conda") is null || Option("module") is not null)
        {
            return false;
        }

        ProcessSpec probe = Run() with { Arguments = ["-c", CondaScript], OutputPath = null, ErrorPath = null };
        ProcessResult result = await _context.Processes.RunAsync(probe, cancellationToken);
        return result.ErrorTail.Contains(NoConda, StringComparison.Ordinal);
    }

    // A comma separates both packages and the bounds of one package: numpy >= 1.20, < 2.
    private static string[] ParseRequirements(string text) =>
    [
        .. s_gap.Split(s_sign.Replace(text, "$1$2")).Where(requirement => requirement.Length > 0),
    ];

    private string? Option(string name) => OptionOf(_context.Spec, name);

    private static string? OptionOf(ActivitySpec spec, string name) =>
        spec.Options.TryGetValue(name, out string? value) && value.Length > 0 ? value : null;
}
