using System.IO.Enumeration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Lists a folder's files, to notice when the purge of a scratch file system has removed some.</summary>
internal static class FileInventory
{
    private static readonly EnumerationOptions s_all = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    /// <summary>The relative paths of the files that can be read now, separated by NUL.</summary>
    internal static string Of(string folder) => !Directory.Exists(folder) ? "" : string.Join(
        '\0',
        new FileSystemEnumerable<string>(folder, (ref entry) => entry.ToFullPath(), s_all)
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory,
            ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        }.Where(path => IsNeeded(path) && FileCalls.MayRead(path)).Select(path => Path.GetRelativePath(folder, path)));

    /// <summary>Whether they all can still be read. This changes no access time, which centres forbid.</summary>
    internal static bool IsComplete(string folder, string inventory) =>
        inventory.Split('\0').All(file => FileCalls.MayRead(Path.Combine(folder, file)));

    /// <summary>Whether the loss of a file matters. Python compiles a module again.</summary>
    internal static bool IsNeeded(string path) => !path.Contains("/__pycache__/", StringComparison.Ordinal);
}
