using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>A request to transfer files between this agent and external storage.</summary>
public sealed record MoveRequest
{
    /// <summary>The remote location.</summary>
    public required DataRef.Uri Remote { get; init; }

    /// <summary>The files to transfer.</summary>
    public required IReadOnlyList<RemoteFile> Files { get; init; }

    /// <summary>
    /// The absolute local path: a file if the remote location is one, otherwise a folder. The files' parent folders
    /// exist. A download may keep resume state in sibling files whose names start with this one's. An upload must not,
    /// because its siblings are other outputs.
    /// </summary>
    public required string LocalPath { get; init; }

    /// <summary>Receives the number of bytes transferred, in as many increments as the mover can report.</summary>
    public required Action<long> Moved { get; init; }

    /// <summary>The rate limit; 0 for none.</summary>
    public long MaxBytesPerSecond { get; init; }

    /// <summary>Whether the remote location is a file rather than a folder.</summary>
    public bool IsOneFile => Files is [{ Path.Length: 0 }];

    /// <summary>A file for an upload's state, which outlasts a restart of the agent; null for none.</summary>
    internal string? StatePath { get; init; }

    /// <summary>The local path of a file.</summary>
    public string PathOf(RemoteFile file) => file.Path.Length == 0 ? LocalPath : Path.Combine(LocalPath, file.Path);
}
