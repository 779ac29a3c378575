using Swarm.Plugins;

namespace Swarm.Agent.Execution.Enclosures;

/// <summary>
/// Lets programs see the system read-only, nothing of the agent's, its user's and other attempts' folders, no network,
/// nobody to talk to, and only their own folder to write in (bubblewrap).
/// </summary>
internal static class Sandbox
{
    /// <summary>The program that makes them.</summary>
    internal const string Program = "bwrap";

    private const string Temporary = "/tmp";

    // Whoever can open a socket can talk to who listens there, however read-only it is: the user's session, a daemon of
    // containers, this agent.
    private const string Sockets = "/run";

    private const string Env = "/usr/bin/env";

    private static readonly string[] s_system = ["--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc"];

    // By these the system's library runs code in whatever starts; so they are for the program, not for the sandbox.
    private static readonly string[] s_loading = ["GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "MALLOC_TRACE", "NLSPATH"];

    private static readonly Lazy<bool> s_canIgnore = new(CanIgnore);

    /// <summary>The same program in a sandbox.</summary>
    /// <param name="process">The program.</param>
    /// <param name="hidden">Folders that it does not see, and files and sockets that it cannot open.</param>
    /// <param name="workspace">The attempt.</param>
    /// <param name="options">What it sees beside the system.</param>
    /// <param name="network">Where it meets the attempt's other programs; null when it is to be alone.</param>
    internal static ProcessSpec Wrap(
        ProcessSpec process,
        IEnumerable<string> hidden,
        Workspace workspace,
        ExecutionOptions options,
        SandboxNetwork? network)
    {
        // Who ends a program asks its whole group: a sandbox that heeded this would end at once, with its program.
        string sandbox = ProgramFinder.FindOwn(Program, options);
        bool isDeaf = s_canIgnore.Value && File.Exists(sandbox) && !process.FileName.Contains('=');
        List<string> words =
        [
            .. isDeaf ? [Env, "--ignore-signal=TERM"] : Array.Empty<string>(),
            .. network?.EnterWords ?? [],
            sandbox,
            "--unshare-all",
            .. network is null ? Array.Empty<string>() : ["--share-net"],
            .. s_system,
        ];
        foreach (string path in HiddenWith(hidden, options))
        {
            words.AddRange(
                Directory.Exists(path) ? ["--tmpfs", path]
                : File.Exists(path) ? ["--ro-bind", "/dev/null", path] : []);
        }

        (IEnumerable<string> shown, Dictionary<string, string> environment) =
            Shown(process.Environment, process.WorkingDirectory, workspace, options);

        // Beside them lie the agent's notes, by which it goes on after a restart: a program must not write its own.
        words.AddRange(["--ro-bind", workspace.Root, workspace.Root]);
        return process with
        {
            FileName = words[0],
            Arguments =
            [
                .. words.Skip(1),
                .. shown,
                .. isDeaf ? [Env, "--default-signal=TERM"] : Array.Empty<string>(),
                process.FileName,
                .. process.Arguments,
            ],
            Environment = environment,
        };
    }

    /// <summary>
    /// The lines of a shell that run its own words as a program in a sandbox, on another machine than this one, and the
    /// variables that they see.
    /// </summary>
    internal static (string Script, IReadOnlyDictionary<string, string> Environment) ScriptOf(
        IReadOnlyDictionary<string, string> variables,
        IEnumerable<string> hidden,
        Workspace workspace,
        ExecutionOptions options)
    {
        string program = JobEnclosure.Quote(ProgramFinder.FindOwn(Program, options));
        (IEnumerable<string> shown, Dictionary<string, string> environment) =
            Shown(variables, workspace.WorkingDir, workspace, options);

        // Only that machine knows what there is to hide. Words are put before the others, so the last comes first. Who
        // ends a job asks all of its processes: a sandbox that heeded this would end at once, with the program in it.
        string script = $"""
            [ -x {program} ] || fail {ErrorCode.CannotStart} "there is no "{program}" to make its sandbox; install it"
            swarm_heed='/usr/bin/env --default-signal=TERM'
            if $swarm_heed >/dev/null 2>&1; then trap '' TERM; set -- $swarm_heed "$@"; fi
            set -- {JobEnclosure.Quote(shown)} "$@"
            for swarm_path in {JobEnclosure.Quote(HiddenWith(hidden, options).Reverse())}; do
              if [ -d "$swarm_path" ]; then set -- --tmpfs "$swarm_path" "$@"
              elif [ -e "$swarm_path" ]; then set -- --ro-bind /dev/null "$swarm_path" "$@"; fi
            done
            exec {program} --unshare-all --die-with-parent {JobEnclosure.Quote(s_system)} "$@"
            """;
        return (script, environment);
    }

    private static IEnumerable<string> HiddenWith(IEnumerable<string> hidden, ExecutionOptions options) =>
        hidden.Concat(options.SandboxHides).Prepend(Sockets).Prepend(Temporary).Where(path => path.Length > 1);

    // What comes after the hidden folders, up to the program, and the variables that are for the program alone.
    private static (IEnumerable<string> Words, Dictionary<string, string> Environment) Shown(
        IReadOnlyDictionary<string, string> variables,
        string workingDirectory,
        Workspace workspace,
        ExecutionOptions options)
    {
        List<string> words = [.. options.SandboxShows.SelectMany(shown => new[] { "--ro-bind", shown, shown })];
        Dictionary<string, string> environment = new(variables) { ["TMPDIR"] = Temporary };
        foreach (string name in environment.Keys.Where(IsLoading).ToArray())
        {
            words.AddRange(["--setenv", name, environment[name]]);
            environment.Remove(name);
        }

        words.AddRange(workspace.WorkFolders.SelectMany(folder => new[] { "--bind", folder, folder }));
        words.AddRange(ReadOnlyMounts.ArgumentsOf(workspace));
        words.AddRange(GpuDevices.ForSandbox(workspace.Order.Spec.Resources));
        words.AddRange(["--chdir", workingDirectory, "--"]);
        return (words, environment);
    }

    // Its options tell; older ones, and those of small systems, lack them.
    private static bool CanIgnore()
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

    private static bool IsLoading(string variable) =>
        variable.StartsWith("LD_", StringComparison.Ordinal) || s_loading.Contains(variable);
}
