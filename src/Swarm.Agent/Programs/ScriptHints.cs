using System.Text;
using System.Text.RegularExpressions;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Programs;

/// <summary>
/// Names the cause when a script in the command failed because of its line endings, its mode or a missing <c>./</c>.
/// A shell, <c>env</c>, a sandbox or a batch job reports these only as an exit code with a cryptic line.
/// </summary>
internal static partial class ScriptHints
{
    private const int MaxNames = 200;
    private const int HeadBytes = 256;

    /// <summary>Why a script with CRLF line endings fails, and the remedy.</summary>
    internal static (StatusCause Cause, string Text) Crlf(string name) => (StatusCause.LineEndings,
        $"'{Printable.Of(name)}' has Windows line endings (CRLF); convert it with dos2unix, or save it with LF");

    /// <summary>Why a file without the execute bit cannot be run, and the remedy.</summary>
    internal static (StatusCause Cause, string Text) NotExecutable(string name) => (StatusCause.NotExecutable,
        $"'{Printable.Of(name)}' is not executable: it lacks the execute bit; chmod +x it, or pass it as script:");

    /// <summary>Why a file in the working directory is not found by its name alone, and the remedy.</summary>
    internal static (StatusCause Cause, string Text) NotOnPath(string name) => (StatusCause.MissingProgram,
        $"'{Printable.Of(name)}' is in the working directory, which is not on PATH; write './{Printable.Of(name)}'");

    /// <summary>The outcome, with a line that names such a cause if there is one.</summary>
    /// <param name="otherHint">Finds another cause in the program's output.</param>
    internal static PluginOutcome Add(PluginOutcome outcome, Workspace workspace, Func<string, string?> otherHint)
    {
        if (outcome.Code != ErrorCode.ExitCode || FileCalls.RealPath(workspace.WorkingDir) is not { } folder)
        {
            return outcome;
        }

        ActivitySpec spec = workspace.Order.Spec;
        (StatusCause cause, string? hint) = spec.Arguments
            .SelectMany(argument => Token().Matches(argument).Select(name => name.Value).Prepend(argument))
            .Concat(spec.Inputs.Where(input => input.Executable).Select(input => input.Name))
            .Distinct().Take(MaxNames)
            .Select(name => HintFor(name, folder, outcome.Facts)).FirstOrDefault(found => found is not null)
            ?? (outcome.Facts.Cause, SandboxHint.For(outcome.Facts.Output) ?? otherHint(outcome.Facts.Output));

        // The list of a map's failed elements has the reasons for which they did not start.
        bool isNew = hint is not null && !outcome.Facts.Output.Contains(hint, StringComparison.Ordinal);
        return outcome with
        {
            Message = isNew ? $"{outcome.Message}\n{MessageLayout.Hint}{hint}" : outcome.Message,
            Facts = outcome.Facts with { Cause = cause },
        };
    }

    private static (StatusCause Cause, string? Text)? HintFor(string name, string folder, StatusFacts end)
    {
        if (FileCalls.RealPath(Path.Combine(folder, name)) is not { } path || !RefPath.IsWithin(path, folder)
            || FileCalls.Stat(path, follow: false) is not { IsFile: true } facts)
        {
            return null;
        }

        string line = FirstLineOf(path);
        bool hasInterpreter = line.StartsWith("#!", StringComparison.Ordinal);
        bool isShell = path.EndsWith(".sh", StringComparison.Ordinal) || ShellLine().IsMatch(line);
        if (!name.Contains('/') && (hasInterpreter || facts.IsExecutable) && !line.EndsWith('\r')
            && Mentions(NotFound()))
        {
            return NotOnPath(name);
        }

        bool isProgram = hasInterpreter || name.StartsWith("./", StringComparison.Ordinal);
        bool didNotStart = end.ExitCode is 126 or 127
            || end.Output.Contains("No such file or directory", StringComparison.Ordinal);
        return isProgram && !facts.IsExecutable && Mentions(Denied()) ? NotExecutable(name)
            : line.EndsWith('\r') && (isShell || (hasInterpreter && didNotStart)) ? Crlf(name)
            : null;

        bool Mentions(Regex symptom) => end.Output.Split(name).Skip(1).Any(symptom.IsMatch);
    }

    private static string FirstLineOf(string path)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        try
        {
            using FileStream file = File.OpenRead(path);
            return Encoding.UTF8.GetString(head[..file.Read(head)]).Split('\n')[0];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>A word of a command or a message that may be a path.</summary>
    [GeneratedRegex("""[^\s;|&()<>'"`]+""")]
    internal static partial Regex Token();

    [GeneratedRegex(@"^#!.*\b(ba|da|k|z)?sh\b")]
    private static partial Regex ShellLine();

    [GeneratedRegex("^['’`]?: (command not found|not found|No such file or directory)")]
    private static partial Regex NotFound();

    [GeneratedRegex("^['’`]?: Permission denied")]
    private static partial Regex Denied();
}
