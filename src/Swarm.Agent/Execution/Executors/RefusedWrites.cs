using System.Text.RegularExpressions;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Finds in a program's error output that a shared input has made it fail, and names the remedy.</summary>
internal sealed partial class RefusedWrites(StagedInputs inputs)
{
    private const int MaxNames = 2000;
    private const string TarChange = "file changed as we read it";

    private Workspace Workspace => inputs.Layout.Workspace;

    private string Remedy => "ask for a private copy with .Writable(), as in " + (Workspace.Order.Spec.Step is null
        ? ".Reads(\"reads.gz\".Writable())" : "{file.Writable()} at each mention in the step's script");

    /// <summary>The hint for the message of a failure; null if it has another cause.</summary>
    internal string? HintFor(string message)
    {
        string[] lines = Workspace.Order.Spec.Inputs.All(input => input.IsWritable) ? [] : message.Split('\n', '\0');
        if (Find(lines.Where(line => PossibleRefusal().IsMatch(line))) is { } refused)
        {
            return $"'{refused}' is a shared, read-only input, or a part or copy of one; to change it, {Remedy}";
        }

        // Each reader's hard link moves the change time of the file, which tar compares before and after reading.
        return Find(lines.Where(line => line.Contains(TarChange, StringComparison.Ordinal))) is { } read
            ? $"'{read}' is a shared input, and tar takes the start or end of another reader for a change; {Remedy}"
            : null;
    }

    /// <summary>The warning for a script that has gone on regardless, as <c>find -exec</c> does; may be null.</summary>
    internal string? FindWarning(RefusalLines lines)
    {
        if (!inputs.AreAnyShared)
        {
            return null;
        }

        ActivitySpec spec = Workspace.Order.Spec;
        foreach (string log in StepLogs.NamesOf(spec).Append(spec.StandardError).OfType<string>())
        {
            lines.Search(() => JobStreams.OpenOutput(Workspace, log));
        }

        lines.Search(() => JobStreams.Open(Workspace.ErrorLog));
        lines.Search(() => JobStreams.Open(Workspace.OutputLog));
        return Find(lines.All) is { } name
            ? $"it could not change the read-only '{name}', and went on; {Remedy}" : null;
    }

    private string? Find(IEnumerable<string> refusals)
    {
        // The script that complains is named before the file.
        IEnumerable<string?> paths =
            from line in refusals
            from token in ScriptHints.Token().Matches(line).Reverse()
            let path = Path.GetFullPath(token.Value.Trim(':', ',', '‘', '’'), Workspace.WorkingDir)
            select IsSharedOrCopy(path) ? path : FailedRename().IsMatch(line) ? MountBeside(path) : null;
        return paths.Take(MaxNames).FirstOrDefault(path => path is not null) is { } found
            ? Printable.Of(Path.GetRelativePath(Workspace.WorkingDir, found)) : null;
    }

    private bool IsSharedOrCopy(string path) => RefPath.IsWithin(path, Workspace.AgentDir)
        && (inputs.IsShared(path) || FileCalls.Stat(path, follow: true) is { IsFile: true, IsWritable: false });

    // 'sed -i' names only its temporary file.
    private string? MountBeside(string path) => inputs.Layout.Mounts.Select(mount => mount.Target)
        .FirstOrDefault(target => Path.GetDirectoryName(target) == Path.GetDirectoryName(path));

    [GeneratedRegex(
        $"{RefusalLines.Pattern}|read-?only|not permitted|levels of symbolic links", RegexOptions.IgnoreCase)]
    private static partial Regex PossibleRefusal();

    [GeneratedRegex(@"cannot rename \S+: Device or resource busy")]
    private static partial Regex FailedRename();
}
