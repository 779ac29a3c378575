using System.Diagnostics;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>A file or folder of the user that a string of a call names.</summary>
/// <param name="Text">That string, which may be only the start of the path.</param>
/// <param name="Name">The path as the function opens it. A relative one is staged there.</param>
/// <param name="FullPath">The path on this machine.</param>
internal sealed record NamedPath(string Text, string Name, string FullPath)
{
    private static readonly EnumerationOptions s_all = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    /// <summary>When its step was added, as a timestamp of <see cref="Stopwatch"/>.</summary>
    internal long FoundAt { get; } = Stopwatch.GetTimestamp();

    internal bool IsAbsolute => Name is ['/', ..];

    /// <summary>The entries at or below it, with the targets of links. A folder among them is a missing file.</summary>
    /// <returns>Null if there are more than a limit, or if they cannot be listed, as in a cycle of links.</returns>
    internal FileInfo[]? List(int maxEntries)
    {
        try
        {
            string[] all = !Directory.Exists(FullPath) ? (File.Exists(FullPath) ? [FullPath] : [])
                : [.. Directory.EnumerateFileSystemEntries(FullPath, "*", s_all).Take(maxEntries + 1)];
            return all.Length > maxEntries ? null : [.. all.Order(StringComparer.Ordinal).Select(TargetOf)];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static FileInfo TargetOf(string path) =>
        new FileInfo(path) is { LinkTarget: null } file ? file : new(RealPaths.Of(path));
}
