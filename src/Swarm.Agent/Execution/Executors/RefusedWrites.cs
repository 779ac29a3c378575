using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Finds in a program's error output that it could not change a shared input, and names the remedy.</summary>
internal sealed partial class RefusedWrites(StagedInputs inputs)
{
    private const int MaxNames = 200;
    private const string Refusals = "permission denied|read-only file|other link|resource busy|cross-device";

    private Workspace Workspace => inputs.Layout.Workspace;

    private string Remedy => "ask for a private copy with .Writable(), as in " + (Workspace.Order.Spec.Step is null
        ? ".Reads(\"reads.gz\".Writable())" : "{file.Writable()} at each mention in the step's script");

    /// <summary>The hint for the message of a failure; null if it has another cause.</summary>
    internal string? HintFor(string message) => Workspace.Order.Spec.Inputs.Any(input => !input.IsWritable)
        && Find(message, PossibleRefusal(), IsSharedOrCopy) is { } name
            ? $"'{name}' is a shared, read-only input, or a part or copy of one; to change it, {Remedy}" : null;

    /// <summary>The warning for a script that has gone on regardless, as <c>find -exec</c> does; may be null.</summary>
    internal string? FindWarning()
    {
        if (inputs is { Layout.Mounts.Count: 0, Watch.Linked.Count: 0 })
        {
            return null;
        }

        ActivitySpec spec = Workspace.Order.Spec;
        string[] streams = [Workspace.ErrorLog, Workspace.OutputLog];
        IEnumerable<string> tails = StepLogs.NamesOf(spec).Append(spec.StandardError).OfType<string>()
            .Select(log => TailOf(() => JobStreams.OpenOutput(Workspace, log)))
            .Concat(streams.Select(log => TailOf(() => JobStreams.Open(log))));
        return Find(string.Join('\n', tails), Refusal(), IsSharedOrCopy) is { } name
            ? $"it could not change the read-only '{name}', and went on; {Remedy}" : null;
    }

    private static string TailOf(Func<SafeFileHandle?> open)
    {
        try
        {
            using SafeFileHandle? log = open();
            return log is null ? "" : ProgramStreams.TailOf(log);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private string? Find(string errors, Regex symptom, Func<string, bool> isShared)
    {
        // The script that complains is named before the file.
        IEnumerable<string?> paths =
            from line in errors.Split('\n', '\0')
            where symptom.IsMatch(line)
            from token in ScriptHints.Token().Matches(line).Reverse()
            let path = Path.GetFullPath(token.Value.Trim(':', ',', '‘', '’'), Workspace.WorkingDir)
            select isShared(path) ? path : FailedRename().IsMatch(line) ? MountBeside(path) : null;
        return paths.Take(MaxNames).FirstOrDefault(path => path is not null) is { } found
            ? Printable.Of(Path.GetRelativePath(Workspace.WorkingDir, found)) : null;
    }

    private bool IsSharedOrCopy(string path) => RefPath.IsWithin(path, Workspace.AgentDir)
        && (inputs.IsShared(path) || FileCalls.Stat(path, follow: true) is { IsFile: true, IsWritable: false });

    // 'sed -i' names only its temporary file.
    private string? MountBeside(string path) => inputs.Layout.Mounts.Select(mount => mount.Target)
        .FirstOrDefault(target => Path.GetDirectoryName(target) == Path.GetDirectoryName(path));

    [GeneratedRegex(Refusals, RegexOptions.IgnoreCase)]
    private static partial Regex Refusal();

    [GeneratedRegex($"{Refusals}|read-?only|not permitted|levels of symbolic links", RegexOptions.IgnoreCase)]
    private static partial Regex PossibleRefusal();

    [GeneratedRegex(@"cannot rename \S+: Device or resource busy")]
    private static partial Regex FailedRename();
}
