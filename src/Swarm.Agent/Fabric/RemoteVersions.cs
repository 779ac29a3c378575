using System.Collections.Concurrent;
using Swarm.Plugins;

namespace Swarm.Agent.Fabric;

/// <summary>
/// Remembers which content a file outside the swarm had: as long as the place shows the same length and version, it is
/// not fetched again.
/// </summary>
internal sealed class RemoteVersions
{
    private const int MaxFiles = 65_536;

    private readonly ConcurrentDictionary<(string, RemoteFile), Digest> _seen = new();

    /// <summary>The content of a file as its place describes it; null when that is not known.</summary>
    internal Digest? Find(string source, RemoteFile file) =>
        file.Digest ?? (_seen.TryGetValue((source, file), out Digest digest) ? digest : null);

    /// <summary>Takes note of what came.</summary>
    internal void Add(string source, RemoteFile file, Digest digest)
    {
        if (file.Version.Length == 0)
        {
            return;
        }

        if (_seen.Count >= MaxFiles)
        {
            _seen.Clear();
        }

        _seen[(source, file)] = digest;
    }
}
