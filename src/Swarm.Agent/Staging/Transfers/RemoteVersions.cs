using System.Collections.Concurrent;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Caches the digests of external files, so that a file with the same length and version is not downloaded again.
/// </summary>
internal sealed class RemoteVersions
{
    private const int MaxFiles = 65_536;

    private readonly ConcurrentDictionary<(string, RemoteFile), Digest> _seen = new();

    /// <summary>The digest of a listed file; null if it is unknown.</summary>
    internal Digest? Find(string source, RemoteFile file) =>
        file.Digest ?? (_seen.TryGetValue((source, file), out Digest digest) ? digest : null);

    /// <summary>Records a downloaded file.</summary>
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
