using Swarm.Model;
using Swarm.Plugins.Batch;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Debugging;

/// <summary>Writes the folders of a recreated attempt, and the files that run it.</summary>
/// <param name="root">The full path of a new or empty folder.</param>
/// <param name="attempt">The attempt, with paths below that folder.</param>
/// <param name="program">Its program.</param>
internal sealed class DebugFolder(string root, AttemptSetup attempt, DebugProgram program)
{
    /// <summary>The shell that reads these files.</summary>
    internal const string Bash = "/bin/bash";

    internal string RunPath => Path.Combine(root, "run.sh");

    internal string EnvironmentPath => Path.Combine(root, "env.sh");

    /// <summary>The activity's own script; null if it names a program instead.</summary>
    internal string? ScriptPath => program.Script is null ? null : Path.Combine(root, "script.sh");

    private ActivitySpec Spec => attempt.Spec;

    /// <summary>Creates all but the inputs.</summary>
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

        if (ScriptPath is not null)
        {
            File.WriteAllText(ScriptPath, program.Script + "\n");
        }

        File.WriteAllLines(EnvironmentPath, program.Variables.Where(variable => JobScript.IsName(variable.Key))
            .OrderBy(variable => variable.Key, StringComparer.Ordinal)
            .Select(variable => $"export {variable.Key}={ShellWords.Quote(variable.Value)}"));
        File.WriteAllLines(RunPath, RunLines());
        File.SetUnixFileMode(RunPath, File.GetUnixFileMode(RunPath) | UnixFileMode.UserExecute);
    }

    /// <summary>The command line that starts a shell in the working directory, with the variables.</summary>
    internal string[] ShellCommand(string shell) =>
        [Bash, "-c", """. "$1" && cd "$2" && exec "$3" """, Bash, EnvironmentPath, attempt.WorkingDir, shell];

    private IEnumerable<string> RunLines()
    {
        yield return $"#!{Bash}";
        yield return "set -e";
        yield return $"cd {ShellWords.Quote(attempt.WorkingDir)}";
        if (OutputsToRemove() is [_, ..] outputs)
        {
            yield return "# An attempt starts without its outputs.";
            yield return $"rm -rf -- {ShellWords.Join(outputs)}";
        }

        if (program.Software.Count == 0)
        {
            string[] runtime = program.IsFunction ? ["DOTNET_ROOT"] : [];
            yield return "# It gets only these variables of its host.";
            yield return "export -n $(compgen -e)";
            yield return string.Join(
                ' ',
                ["export PATH HOME USER TZ TMPDIR", .. runtime, .. attempt.SecretVariables.Where(JobScript.IsName)]);
        }
        else
        {
            yield return "# It gets your variables, which may select its software, but not your locale.";
            yield return "unset LANGUAGE \"${!LC_@}\"";
        }

        yield return $". {ShellWords.Quote(EnvironmentPath)}";

        // Bash cannot export a variable such as 'a.b'.
        string[] others = [.. program.Variables.Where(one => !JobScript.IsName(one.Key))
            .Select(one => $"{one.Key}={one.Value}")];
        string[] words = others.Length == 0 ? [.. program.Words] : ["/usr/bin/env", "--", .. others, .. program.Words];
        string script = ScriptPath is null ? "" : $" \"$(<{ShellWords.Quote(ScriptPath)})\"";
        yield return $"exec -- {ShellWords.Join(words)}{script} {Redirections()}";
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
