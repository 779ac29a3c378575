using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Marks the workspace of a step that starts at most once, until its files are outputs or leftovers. The mark outlasts
/// the agent's process, so the files are also saved after a crash, a cancellation or a rejected result.
/// </summary>
/// <remarks>The mark is a file that names the working directory, and then each input with its time.</remarks>
internal static class IrreplaceableWork
{
    private const string MarkName = "irreplaceable";
    private const char Separator = '\0';

    private static readonly EnumerationOptions s_files = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <summary>Marks a workspace whose inputs are in place.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    internal static void Mark(Workspace workspace)
    {
        IEnumerable<string> inputs = FilesIn(workspace.Root).Select(path => VersionOf(workspace.Root, path));
        File.WriteAllText(
            Path.Combine(workspace.Root, MarkName),
            string.Join(Separator, inputs.Prepend(Path.GetRelativePath(workspace.Root, workspace.WorkingDir))));
    }

    /// <summary>Allows the deletion of a workspace whose files are safe.</summary>
    internal static void Unmark(string root) => FileCalls.TryDelete(Path.Combine(root, MarkName));

    /// <summary>Keeps what the step has written or changed in a marked workspace as leftovers.</summary>
    /// <returns>Whether there was anything to keep.</returns>
    /// <exception cref="IOException">A file cannot be kept. The mark stays.</exception>
    internal static bool Rescue(string root, LeftoverStore leftovers)
    {
        string mark = Path.Combine(root, MarkName);
        if (!File.Exists(mark) || AgentFolders.AttemptOf(root) is not (ActivityId activity, Attempt attempt))
        {
            return false;
        }

        string[] lines = File.ReadAllText(mark).Split(Separator);
        string workingDir = Path.Combine(root, lines[0]);
        HashSet<string> inputs = [.. lines];
        (string Path, string Name)[] files =
        [
            .. FilesIn(root).Where(path => !inputs.Contains(VersionOf(root, path)))
                .Select(path => (path, Name: LeftoverFinder.NameOf(path, root, workingDir)))
                .Where(file => RefPath.IsPlain(file.Name) && IsUsers(file.Name)),
        ];
        if (files.Length > 0)
        {
            leftovers.Keep(activity, attempt, files, mayMove: false, isIrreplaceable: true);
        }

        Unmark(root);
        return files.Length > 0;
    }

    /// <summary>Calls <see cref="Rescue"/>, and tells whether the workspace may now be deleted.</summary>
    internal static bool TryRescue(string root, LeftoverStore leftovers)
    {
        try
        {
            Rescue(root, leftovers);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The agent's next start tries again.
            return false;
        }
    }

    // A hidden file may be a measurement under its temporary name. Hidden folders hold the caches of tools.
    private static bool IsUsers(string name) => name.Split('/') is [.. var folders, var file]
        && !folders.Any(folder => Leftovers.IsIgnored(folder)) && !file.StartsWith(".swarm", StringComparison.Ordinal)
        && name != Path.GetFileName(Leftovers.DroppedList);

    // A program may have replaced one of these folders by a link, which is not followed.
    private static IEnumerable<string> FilesIn(string root) => Workspace.WorkFoldersOf(root)
        .Where(folder => FileCalls.Stat(folder, follow: false) is { IsFolder: true })
        .SelectMany(folder => Directory.EnumerateFiles(folder, "*", s_files))
        .Where(path => FileCalls.Stat(path, follow: false) is { IsFile: true });

    private static string VersionOf(string root, string path) =>
        $"{FileCalls.Stat(path, follow: false)?.WrittenNanos} {Path.GetRelativePath(root, path)}";
}
