namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// The long manifests that were read last. Without it, n readers of one file each would decode n² entries.
/// </summary>
internal sealed class ManifestCache(TimeProvider time) : IDisposable
{
    // About 100 MB when indexed. A longer manifest is kept alone.
    private const int MaxFiles = 250_000;

    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly Dictionary<Digest, ManifestIndex> _manifests = [];
    private ITimer? _expiry;
    private int _files;

    /// <summary>A cached manifest, or the one that a function reads.</summary>
    internal ManifestIndex GetOrAdd(Digest digest, Func<IReadOnlyList<OutputFile>> read)
    {
        lock (_gate)
        {
            _expiry?.Dispose();
            _expiry = time.CreateTimer(_ => Clear(), null, s_idleTimeout, Timeout.InfiniteTimeSpan);
            if (!_manifests.TryGetValue(digest, out ManifestIndex? manifest))
            {
                manifest = new ManifestIndex(read());
                if (_files + manifest.Files.Count > MaxFiles)
                {
                    Clear();
                }

                _manifests[digest] = manifest;
                _files += manifest.Files.Count;
            }

            return manifest;
        }
    }

    public void Dispose() => _expiry?.Dispose();

    private void Clear()
    {
        lock (_gate)
        {
            _manifests.Clear();
            _files = 0;
        }
    }
}
