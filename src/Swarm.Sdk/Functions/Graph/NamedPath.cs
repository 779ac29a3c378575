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

    /// <summary>Some of the files at or below it, with the targets of links.</summary>
    internal FileInfo[] ListFiles(int count) =>
    [
        .. (Directory.Exists(FullPath) ? Directory.EnumerateFiles(FullPath, "*", s_all).Take(count) : [FullPath])
            .Order(StringComparer.Ordinal).Select(file => new FileInfo(file)).Where(file => file.Exists)
            .Select(file => file.LinkTarget is null ? file : new FileInfo(RealPaths.Of(file.FullName))),
    ];
}
