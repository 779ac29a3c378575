using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// Loads modules and activates a conda environment in a shell, and reads the variables that this changes. Every kind
/// of command can then start with them, here or in a batch job.
/// </summary>
internal static class Activation
{
    /// <summary>Lines that read <c>$swarm_setup</c>, keep <c>$swarm_path</c> and add <c>$swarm_folders</c>.</summary>
    internal const string ModuleSetup = """
          swarm_locale=("LANG=$LANG")
          for swarm_part in "${!LC_@}"; do swarm_locale+=("$swarm_part=${!swarm_part}"); done
          . "$swarm_setup" >/dev/null 2>&1

          # A system profile sets the host's locale.
          unset "${!LC_@}"
          export "${swarm_locale[@]}"

          # A system profile replaces PATH. Its own is needed only for the modules that it has loaded.
          # A folder that is there twice would survive the unloading of its module.
          [ "$LOADEDMODULES" ] || PATH=$swarm_path
          IFS=: read -ra swarm_parts <<<"$swarm_path"
          for swarm_part in "${swarm_parts[@]}"; do
            [[ :$PATH: == *:"$swarm_part":* ]] || PATH=$PATH:$swarm_part
          done
          [ "$swarm_folders" ] && export MODULEPATH=$swarm_folders${MODULEPATH:+:$MODULEPATH}

          # Sites load their default modules in a profile script, which init/bash does not read.
          [ "$LOADEDMODULES" ] || [ -z "$LMOD_CMD" ] || [ -z "$LMOD_SYSTEM_DEFAULT_MODULES" ] ||
            module --initial_load --quiet reset >&2
        """;

    // Arguments: the setup file, more module folders, the conda folder, then the modules.
    // The profile of the agent's user is not read, because it may export that user's own secrets.
    private const string Script = $$"""
        swarm_setup=$1 swarm_folders=$2 swarm_conda=$3 swarm_modules=("${@:4}") swarm_path=$PATH
        set --
        exec 3>&1 >&2
        if [ "$swarm_setup" ]; then
        {{ModuleSetup}}

          # If the module system itself is broken, the command succeeds and loads nothing.
          module load "${swarm_modules[@]}" >said 2>&1 && [ "$LOADEDMODULES" ] || { grep . said | head -n 5; exit 1; }
        fi
        if [ "$swarm_conda" ]; then
          export CONDA_PREFIX=$swarm_conda CONDA_DEFAULT_ENV=$swarm_conda PATH=$swarm_conda/bin:$PATH
          for swarm_file in "$swarm_conda"/etc/conda/activate.d/*.sh; do
            [ -f "$swarm_file" ] && . "$swarm_file"
          done
        fi
        /usr/bin/env -0 >&3
        """;

    private const string OutputFile = "variables";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    private static readonly string[] s_shellVariables = ["_", "PWD", "OLDPWD", "SHLVL", "PS1", "ENV", "BASH_ENV"];

    /// <summary>The variables that differ from those that every program gets.</summary>
    /// <param name="runner">Runs the shell.</param>
    /// <param name="modules">The modules, which are loaded first.</param>
    /// <param name="conda">The conda environment; null for none.</param>
    /// <param name="path">The <c>PATH</c> to begin with; null for that of the agent.</param>
    /// <param name="scratch">An empty folder.</param>
    /// <param name="cancellationToken">Ends the shell.</param>
    /// <exception cref="SwarmException">A module cannot be loaded.</exception>
    internal static async Task<Dictionary<string, string>> RunAsync(
        ProcessRunner runner, string[] modules, CondaPrefix? conda, string? path, string scratch,
        CancellationToken cancellationToken)
    {
        if (modules.Length > 0 && EnvironmentTools.GetModulesProblem(runner.Options) is { } problem)
        {
            throw new SwarmException(ErrorCode.PluginRefused, problem);
        }

        Dictionary<string, string> variables =
            RunEnvironment.Read(runner.Options, modules.Length > 0 ? RunEnvironment.ModuleSettings : []);
        if (path is not null)
        {
            variables["PATH"] = path;
        }

        if (conda is not null)
        {
            // Python and R would prefer the packages in the user's home folder to those of the environment.
            variables.TryAdd(RunEnvironment.NoUserSiteVariable, "1");
            variables.TryAdd("R_LIBS_USER", Path.Combine(conda.Folder, "lib", "R", "library"));
        }

        foreach ((string name, string value) in conda?.Variables ?? new Dictionary<string, string>())
        {
            variables[name] = value;
        }

        ProcessSpec shell = new()
        {
            FileName = EnvironmentTools.Bash,
            Arguments =
            [
                "--noprofile", "--norc", "-c", Script, "bash",
                modules.Length > 0 ? EnvironmentTools.FindModuleSetup(runner.Options) ?? "" : "",
                string.Join(':', runner.Options.Modules.Paths), conda?.Folder ?? "", .. modules,
            ],
            WorkingDirectory = scratch,
            Environment = variables,
            OutputFile = OutputFile,
            TimeLimit = s_limit,
        };
        ProcessResult result = await runner.RunAsync(shell, cancellationToken);
        EnvironmentTools.Require(
            result,
            modules.Length > 0 ? DescribeFailure(modules, result.ErrorTail)
                : "its conda environment cannot be activated; check the activation scripts of its packages",
            cause: modules.Length > 0 ? StatusCause.MissingModule : StatusCause.None);
        Dictionary<string, string> before = RunEnvironment.Read(runner.Options, []);
        if (path is not null)
        {
            before["PATH"] = path;
        }

        Dictionary<string, string> changed = new(StringComparer.Ordinal);
        foreach (string entry in (await File.ReadAllTextAsync(Path.Combine(scratch, OutputFile), cancellationToken))
            .Split('\0'))
        {
            if (entry.Split('=', 2) is [var name, var value] && before.GetValueOrDefault(name) != value
                && !s_shellVariables.Contains(name) && !name.StartsWith("BASH_FUNC_", StringComparison.Ordinal))
            {
                changed[name] = value;
            }
        }

        return changed;
    }

    // Both module systems quote the names that they cannot load.
    private static string DescribeFailure(string[] modules, string said)
    {
        string[] quoted = [.. modules.Intersect(said.Split('"', '\''), StringComparer.Ordinal)];
        string[] names = quoted.Length > 0 ? quoted : modules;
        return $"cannot load the module{(names.Length > 1 ? "s" : "")} {Printable.Of(string.Join(", ", names))}; "
            + "compare with 'module avail' on this agent";
    }
}
