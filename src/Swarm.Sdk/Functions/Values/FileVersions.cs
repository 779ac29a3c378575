using System.Collections.Concurrent;

namespace Swarm.Sdk.Functions.Values;

/// <summary>The sizes and times of files when they were first seen.</summary>
internal sealed class FileVersions
{
    private readonly ConcurrentDictionary<string, (long, DateTime)?> _versions = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Adds a path. It is ignored unless it is a file.</summary>
    internal void Add(string path) => _versions.GetOrAdd(path, VersionOf);

    /// <summary>The name of one that has changed since; null if none has.</summary>
    internal string? FindChanged() => Path.GetFileName(
        _versions.FirstOrDefault(file => file.Value is not null && VersionOf(file.Key) != file.Value).Key);

    private static (long, DateTime)? VersionOf(string path) =>
        path.Length > 0 && new FileInfo(path) is { Exists: true } file ? (file.Length, file.LastWriteTimeUtc) : null;
}
