using Swarm.Agent.Execution.Recreation;
using Swarm.Model;
using Swarm.Plugins.Batch;
using Swarm.Sdk;

namespace Swarm.Cli.Debugging;

/// <summary>Writes the folders of a recreated attempt, and the files that run it.</summary>
/// <param name="root">The full path of a new or empty folder.</param>
/// <param name="attempt">The attempt, with paths below that folder.</param>
/// <param name="program">Its program.</param>
internal sealed class DebugFolder(string root, AttemptSetup attempt, DebugProgram program)
{
    /// <summary>The shell that reads these files.</summary>
    internal const string Bash = "/bin/bash";

    private const string InContainer = "SWARM_IN_CONTAINER";
    private const string ImageShell = "export TERM=${TERM:-xterm}; command -v bash >/dev/null && exec bash; exec sh";

    internal string RunPath => Path.Combine(root, "run.sh");

    internal string EnvironmentPath => Path.Combine(root, "env.sh");

    /// <summary>The activity's own script; null if it names a program instead.</summary>
    internal string? ScriptPath => program.Script is null ? null : Path.Combine(root, "script.sh");

    private string EnterPath => Path.Combine(root, "enter.sh");

    private string StartupPath => Path.Combine(root, ".bashrc");

    private ActivitySpec Spec => attempt.Spec;

    /// <summary>Creates the folders.</summary>
    internal void Create()
    {
        // A script can hold a password, and the inputs may have been closed to other users.
        OwnerOnly.CreateFolder(root);
        IEnumerable<string> written = attempt.Outputs.Concat(
            new[] { Spec.StandardOutput, Spec.StandardError }.OfType<string>().Select(InWorkingDir));
        foreach (string folder in written.Select(path => Path.GetDirectoryName(path)!)
            .Union([attempt.WorkingDir, attempt.OutputDir]))
        {
            Directory.CreateDirectory(folder);
        }
    }

    /// <summary>Writes the files that run the program with its software.</summary>
    internal void WriteScripts(RecreatedSoftware software)
    {
        if (ScriptPath is not null)
        {
            File.WriteAllText(ScriptPath, program.Script + "\n");
        }

        File.WriteAllLines(EnvironmentPath, software.Variables.Where(variable => JobScript.IsName(variable.Key))
            .OrderBy(variable => variable.Key, StringComparer.Ordinal)
            .Select(variable => $"export {variable.Key}={ShellWords.Quote(variable.Value)}"));
        File.WriteAllLines(StartupPath, ["[ -f ~/.bashrc ] && . ~/.bashrc", $". {ShellWords.Quote(EnvironmentPath)}"]);
        WriteProgram(EnterPath, EnterLines(software));
        WriteProgram(RunPath, RunLines(software));
    }

    /// <summary>The command line that starts a shell in the working directory, with variables and software.</summary>
    internal string[] ShellCommand(string shell, RecreatedSoftware software) => software.ContainerScript is not null
        ? [Bash, EnterPath, .. software.Launcher, "/bin/sh", "-c", ImageShell]
        :
        [
            Bash, "-c", """. "$1" && cd "$2" && exec "${@:3}" """, Bash, EnvironmentPath, attempt.WorkingDir,
            .. software.Launcher, shell,

            // The user's own file often activates another environment.
            .. Path.GetFileName(shell) == "bash" && software.Launcher.Count == 0
                ? ["--rcfile", StartupPath] : Array.Empty<string>(),
        ];

    private static void WriteProgram(string path, IEnumerable<string> lines)
    {
        File.WriteAllLines(path, lines);
        File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.UserExecute);
    }

    private IEnumerable<string> EnterLines(RecreatedSoftware software)
    {
        yield return $"#!{Bash}";
        yield return "# Runs its arguments in the attempt's environment.";
        yield return "set -e";
        yield return $"cd {ShellWords.Quote(attempt.WorkingDir)}";
        if (software.IsComplete)
        {
            string[] runtime = program.IsFunction ? ["DOTNET_ROOT"] : [];
            string[] kept = [.. software.HostVariables, .. runtime, .. attempt.SecretVariables];
            yield return "# It gets only these variables of its host.";
            yield return "export -n $(compgen -e)";
            yield return $"export {string.Join(' ', kept.Where(JobScript.IsName))}";
        }
        else
        {
            yield return "# It gets your variables, which may select its software, but not your locale.";
            yield return "unset LANGUAGE \"${!LC_@}\"";
        }

        yield return $". {ShellWords.Quote(EnvironmentPath)}";
        yield return software.ContainerScript is { } lines ? $"export {InContainer}=1\n{lines}" : "exec -- \"$@\"";
    }

    // It also runs from a shell in the container, whose image may have no Bash.
    private IEnumerable<string> RunLines(RecreatedSoftware software)
    {
        yield return "#!/bin/sh";
        yield return "set -e";
        yield return $"cd {ShellWords.Quote(attempt.WorkingDir)}";
        if (OutputsToRemove() is [_, ..] outputs)
        {
            yield return "# An attempt starts without its outputs.";
            yield return $"command -p rm -rf -- {ShellWords.Join(outputs)}";
        }

        // A shell cannot export a variable such as 'a.b'.
        string[] others = [.. software.Variables.Where(one => !JobScript.IsName(one.Key))
            .Select(one => $"{one.Key}={one.Value}")];
        string[] setter = others.Length == 0 ? [] : ["/usr/bin/env", "--", .. others];
        string[] words = [.. software.Launcher, .. setter, .. software.Interpreter, .. program.Words];
        string script = ScriptPath is null ? "" : $" \"$(command -p cat {ShellWords.Quote(ScriptPath)})\"";
        yield return $"set -- {ShellWords.Join(words)}{script}";
        if (software.ContainerScript is not null)
        {
            yield return
                $"[ \"${InContainer}\" ] && . {ShellWords.Quote(EnvironmentPath)} && exec \"$@\" {Redirections()}";
        }

        yield return $"exec {Bash} {ShellWords.Quote(EnterPath)} \"$@\" {Redirections()}";
    }

    private string Redirections() => $"<{ShellWords.Quote(Spec.StandardInput ?? "/dev/null")}"
        + (Spec.StandardOutput is { } output ? $" >{ShellWords.Quote(output)}" : "")
        + (Spec.StandardError is not { } error ? ""
            : error == Spec.StandardOutput ? " 2>&1" : $" 2>{ShellWords.Quote(error)}");

    // An output stays if it is, holds or lies in an input or one of the attempt's own folders.
    private string[] OutputsToRemove()
    {
        string[] inputs =
        [
            .. attempt.Inputs.SelectMany(input => input.Files?.Select(file => file.Path) ?? [input.Declared.Name])
                .Select(InWorkingDir),
            .. attempt.Inputs.SelectMany(input => input.AgentDirPaths.Values)
                .Select(path => Path.Join(attempt.AgentDir, path)),
        ];
        return
        [
            .. attempt.Outputs.Where(output => !RefPath.IsWithin(attempt.WorkingDir, output)
                && !RefPath.IsWithin(attempt.OutputDir, output)
                && !inputs.Any(input => RefPath.IsWithin(input, output) || RefPath.IsWithin(output, input))),
        ];
    }

    private string InWorkingDir(string path) => Path.Join(attempt.WorkingDir, path);
}
