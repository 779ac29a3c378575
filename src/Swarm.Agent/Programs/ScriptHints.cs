using System.Text;
using System.Text.RegularExpressions;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Programs;

/// <summary>
/// Names the cause when a script in the command failed because of its line endings, its mode or a missing <c>./</c>,
/// or because it changed a shared input. A shell, <c>env</c>, a sandbox or a batch job reports these only as an exit
/// code with a cryptic line.
/// </summary>
internal static partial class ScriptHints
{
    private const int MaxNames = 200;
    private const int HeadBytes = 256;

    /// <summary>Why a script with CRLF line endings fails, and the remedy.</summary>
    internal static string Crlf(string name) =>
        $"'{Printable.Of(name)}' has Windows line endings (CRLF); convert it with dos2unix, or save it with LF";

    /// <summary>Why a file without the execute bit cannot be run, and the remedy.</summary>
    internal static string NotExecutable(string name) =>
        $"'{Printable.Of(name)}' is not executable: it lacks the execute bit; chmod +x it, or pass it as script:";

    /// <summary>Why a file in the working directory is not found by its name alone, and the remedy.</summary>
    internal static string NotOnPath(string name) =>
        $"'{Printable.Of(name)}' is in the working directory, which is not on PATH; write './{Printable.Of(name)}'";

    /// <summary>The outcome, with a line that names such a cause if there is one.</summary>
    /// <param name="isSharedInput">Whether an absolute path is a mounted or linked input.</param>
    internal static PluginOutcome Add(PluginOutcome outcome, Workspace workspace, Func<string, bool> isSharedInput)
    {
        if (outcome.Code != ErrorCode.ExitCode || FileCalls.RealPath(workspace.WorkingDir) is not { } folder)
        {
            return outcome;
        }

        ActivitySpec spec = workspace.Order.Spec;
        string? hint = spec.Arguments
            .SelectMany(argument => Token().Matches(argument).Select(name => name.Value).Prepend(argument))
            .Concat(spec.Inputs.Where(input => input.Executable).Select(input => input.Name))
            .Distinct().Take(MaxNames)
            .Select(name => HintFor(name, folder, outcome.Message)).FirstOrDefault(found => found is not null)
            ?? SharedInputHint(workspace, isSharedInput, outcome.Message);
        return hint is null || outcome.Message.Contains(hint, StringComparison.Ordinal)
            ? outcome : outcome with { Message = $"{outcome.Message}\nhint: {hint}" };
    }

    // A copy that the program made of an input is read-only too, so the file need not be an input itself.
    private static string? SharedInputHint(Workspace workspace, Func<string, bool> isSharedInput, string message)
    {
        if (workspace.Order.Spec.Inputs.All(input => input.IsWritable))
        {
            return null;
        }

        // The script that complains is named before the file.
        string? name = message.Split('\n').Where(line => NotWritable().IsMatch(line))
            .SelectMany(line => Token().Matches(line).Reverse())
            .Select(token => token.Value.Trim(':', ',', '‘', '’'))
            .Take(MaxNames).FirstOrDefault(IsShared);
        return name is null
            ? null
            : $"'{Printable.Of(name)}' is a shared, read-only input or a copy of one; to change it, ask for a private "
                + "copy with .Writable(), as in "
                + (workspace.Order.Spec.Step is null
                    ? ".Reads(\"reads.gz\".Writable())" : "{file.Writable()} in the step's script");

        bool IsShared(string name)
        {
            string path = Path.GetFullPath(name, workspace.WorkingDir);
            return RefPath.IsWithin(path, workspace.AgentDir)
                && (isSharedInput(path) || FileCalls.Stat(path, follow: true) is { IsFile: true, IsWritable: false });
        }
    }

    private static string? HintFor(string name, string folder, string message)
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
        return isProgram && !facts.IsExecutable && Mentions(Denied()) ? NotExecutable(name)
            : line.EndsWith('\r') && (isShell || (hasInterpreter && NotStarted().IsMatch(message))) ? Crlf(name)
            : null;

        bool Mentions(Regex symptom) => message.Split(name).Skip(1).Any(symptom.IsMatch);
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

    [GeneratedRegex("""[^\s;|&()<>'"`]+""")]
    private static partial Regex Token();

    [GeneratedRegex(@"^#!.*\b(ba|da|k|z)?sh\b")]
    private static partial Regex ShellLine();

    [GeneratedRegex("^['’`]?: (command not found|not found|No such file or directory)")]
    private static partial Regex NotFound();

    [GeneratedRegex("^['’`]?: Permission denied")]
    private static partial Regex Denied();

    [GeneratedRegex(
        "permission denied|read-?only|other link|not permitted|resource busy|levels of symbolic links",
        RegexOptions.IgnoreCase)]
    private static partial Regex NotWritable();

    [GeneratedRegex("exit code 12[67]|No such file or directory")]
    private static partial Regex NotStarted();
}
