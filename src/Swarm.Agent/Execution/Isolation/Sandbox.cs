using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Runs programs under bubblewrap: a read-only system, no network or sockets, the folders of the agent, its user and
/// other attempts hidden, and only the workspace writable.
/// </summary>
internal static class Sandbox
{
    /// <summary>The bubblewrap executable.</summary>
    internal const string Program = "bwrap";

    private const string Temporary = "/tmp";

    // A read-only mount does not stop connections to sockets, such as the user's session, a container daemon or this
    // agent.
    private const string Sockets = "/run";

    private const string Env = "/usr/bin/env";

    // Under root a program would keep the capabilities with which it can remove the mounts.
    private static readonly string[] s_system =
        ["--cap-drop", "ALL", "--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc"];

    // These make the C library load code, so they are set only inside the sandbox and not for bubblewrap itself.
    private static readonly string[] s_loaderVariables =
        ["GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "MALLOC_TRACE", "NLSPATH"];

    private static readonly Lazy<bool> s_envCanSetSignals = new(EnvCanSetSignals);

    /// <summary>The account's home, and the folders of its keys and its agents, which may lie elsewhere.</summary>
    internal static string[] AccountFolders() =>
    [
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
        .. from variable in (string[])["XDG_DATA_HOME", "XDG_STATE_HOME"]
           let folder = Environment.GetEnvironmentVariable(variable)
           where !string.IsNullOrEmpty(folder)
           select Path.GetFullPath(Path.Combine(folder, "swarm")),
    ];

    /// <summary>The words before a program that show whether this host permits sandboxes.</summary>
    internal static string[] TrialCommand(ExecutionOptions options) =>
        [ProgramFinder.FindOwn(Program, options), "--unshare-all", .. s_system, "--tmpfs", Temporary, "--"];

    /// <summary>Wraps a program in a sandbox.</summary>
    /// <param name="process">The program.</param>
    /// <param name="hidden">The folders, files and sockets to hide.</param>
    /// <param name="workspace">The attempt's workspace.</param>
    /// <param name="mounts">Its read-only mounts.</param>
    /// <param name="options">Further folders to show or hide.</param>
    /// <param name="network">The network shared with the attempt's other programs; null for none.</param>
    internal static ProcessSpec Wrap(
        ProcessSpec process,
        IEnumerable<string> hidden,
        Workspace workspace,
        IEnumerable<InputMount> mounts,
        ExecutionOptions options,
        SandboxNetwork? network)
    {
        // SIGTERM goes to the whole group. Bubblewrap must ignore it, or it would exit at once and deny the program its
        // grace period.
        string sandbox = ProgramFinder.FindOwn(Program, options);
        bool ignoresTerm = s_envCanSetSignals.Value && File.Exists(sandbox) && !process.FileName.Contains('=');
        List<string> arguments =
        [
            .. ignoresTerm ? [Env, "--ignore-signal=TERM"] : Array.Empty<string>(),
            .. network?.EnterArguments ?? [],
            sandbox,
            "--unshare-all",
            .. network is null ? Array.Empty<string>() : ["--share-net"],
            .. s_system,
        ];
        foreach (string path in HiddenWith(hidden, options))
        {
            arguments.AddRange(
                Directory.Exists(path) ? ["--tmpfs", path]
                : File.Exists(path) ? ["--ro-bind", "/dev/null", path] : []);
        }

        (IEnumerable<string> shown, Dictionary<string, string> environment) =
            TrailingArguments(
                HydraGuard.AddTo(process.Environment, workspace.Root), process.WorkingDirectory, workspace, mounts,
                options);

        // The workspace root holds the agent's recovery records, which a program must not forge.
        arguments.AddRange(["--ro-bind", workspace.Root, workspace.Root]);
        return process with
        {
            FileName = arguments[0],
            Arguments =
            [
                .. arguments.Skip(1),
                .. shown,
                .. ignoresTerm ? [Env, "--default-signal=TERM"] : Array.Empty<string>(),
                process.FileName,
                .. process.Arguments,
            ],
            Environment = environment,
        };
    }

    /// <summary>
    /// A shell script that runs its arguments in a sandbox on another machine, and the script's environment.
    /// </summary>
    internal static (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> variables,
        IEnumerable<string> hidden,
        Workspace workspace,
        IEnumerable<InputMount> mounts,
        ExecutionOptions options)
    {
        string program = JobEnclosure.Quote(ProgramFinder.FindOwn(Program, options));
        (IEnumerable<string> shown, Dictionary<string, string> environment) =
            TrailingArguments(
                variables, workspace.WorkingDir, workspace, mounts.Concat(HydraGuard.MountsOf(workspace)), options);

        // Only the target machine knows which paths exist. Arguments are prepended, hence the reverse order. Bubblewrap
        // must ignore the job's signals, or it would exit at once with the program in it.
        string script = $"""
            [ -x {program} ] || fail {ErrorCode.CannotStart} "there is no "{program}" to make its sandbox; install it"
            set -- {JobEnclosure.Quote(EnclosedWriters.PrefixOf(workspace))} "$@"
            {JobSignals.FindReset}
            if [ "$swarm_heed" ]; then {JobSignals.Ignore}; set -- $swarm_heed "$@"; fi
            set -- {JobEnclosure.Quote(shown)} "$@"
            for swarm_path in {JobEnclosure.Quote(HiddenWith(hidden, options).Reverse())}; do
              if [ -d "$swarm_path" ]; then set -- --tmpfs "$swarm_path" "$@"
              elif [ -e "$swarm_path" ]; then set -- --ro-bind /dev/null "$swarm_path" "$@"; fi
            done
            exec {program} --unshare-all --die-with-parent {JobEnclosure.Quote(s_system)} "$@"
            """;
        return (MpiRanks.SandboxScriptOf(workspace.Order.Spec) + script, environment);
    }

    /// <summary>All paths that a sandbox hides, given those of its agent.</summary>
    internal static IEnumerable<string> HiddenWith(IEnumerable<string> hidden, ExecutionOptions options) =>
        hidden.Concat(options.SandboxHides).Concat(options.SecretFiles)
            .Prepend(Sockets).Prepend(Temporary).Where(path => path.Length > 1);

    // The arguments between the hidden paths and the program, and bubblewrap's environment without the loader
    // variables.
    private static (IEnumerable<string> Words, Dictionary<string, string> Environment) TrailingArguments(
        IReadOnlyDictionary<string, string> variables,
        string workingDirectory,
        Workspace workspace,
        IEnumerable<InputMount> mounts,
        ExecutionOptions options)
    {
        List<string> arguments = [.. options.SandboxShows.SelectMany(shown => new[] { "--ro-bind", shown, shown })];
        Dictionary<string, string> environment = new(variables) { ["TMPDIR"] = Temporary };
        foreach (string name in environment.Keys.Where(IsLoaderVariable).ToArray())
        {
            arguments.AddRange(["--setenv", name, environment[name]]);
            environment.Remove(name);
        }

        arguments.AddRange(workspace.WorkFolders.SelectMany(folder => new[] { "--bind", folder, folder }));
        arguments.AddRange(ReadOnlyMounts.ArgumentsOf(mounts));
        arguments.AddRange(GpuDevices.ForSandbox(workspace.Order.Spec.Resources));
        arguments.AddRange(["--chdir", workingDirectory, "--"]);
        return (arguments, environment);
    }

    // Whether env supports --default-signal; old and minimal versions do not.
    private static bool EnvCanSetSignals()
    {
        try
        {
            return File.ReadAllBytes(Env).AsSpan().IndexOf("default-signal"u8) >= 0;
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Whether a variable makes the C library load code.</summary>
    internal static bool IsLoaderVariable(string variable) =>
        variable.StartsWith("LD_", StringComparison.Ordinal) || s_loaderVariables.Contains(variable);
}
