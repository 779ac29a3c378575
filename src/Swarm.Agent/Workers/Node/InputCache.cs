using Swarm.Agent.Platform;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// A worker's inputs by digest. Attempts that need the same content at once share one transfer, and the least recently
/// used content goes first.
/// </summary>
internal sealed class InputCache(string folder, long maxBytes)
{
    private const int MaxFiles = 20_000;

    private readonly Dictionary<Digest, Blob> _blobs = [];
    private readonly LinkedList<Blob> _unused = [];
    private long _bytes;

    internal void CreateFolder() => Directory.CreateDirectory(folder);

    /// <summary>Keeps content until <see cref="Unpin"/>.</summary>
    /// <param name="isNew">Whether the caller has to write it, and then call <see cref="Complete"/>.</param>
    internal Blob Pin(Digest digest, long sizeBytes, out bool isNew)
    {
        lock (_blobs)
        {
            // A cleaner of temporary files may have removed it.
            if (_blobs.GetValueOrDefault(digest) is { Facts: not null, IsIntact: false } lost)
            {
                lost.Place.List?.Remove(lost.Place);
                Remove(lost);
            }

            isNew = !_blobs.TryGetValue(digest, out Blob? blob);
            blob ??= _blobs[digest] = new Blob(digest, sizeBytes, Path.Combine(folder, digest.ToString()));
            _bytes += isNew ? sizeBytes : 0;
            if (blob.Users++ == 0 && !isNew)
            {
                _unused.Remove(blob.Place);
            }

            Trim();
            return blob;
        }
    }

    internal void Complete(Blob blob, bool isWhole)
    {
        lock (_blobs)
        {
            if (!isWhole)
            {
                Remove(blob);
            }

            blob.Facts = FileCalls.Stat(blob.Path, follow: false) ?? default;

            blob.Arrival.SetResult(isWhole);
        }
    }

    /// <summary>Moves content that is too large to be kept to its only user, which saves a copy.</summary>
    internal bool TryMove(Blob blob, string path)
    {
        lock (_blobs)
        {
            if (blob is not { Users: 1, IsIntact: true } || blob.SizeBytes <= maxBytes)
            {
                return false;
            }

            File.Move(blob.Path, path);
            Remove(blob);
            return true;
        }
    }

    internal void Unpin(Blob blob)
    {
        lock (_blobs)
        {
            if (--blob.Users == 0 && _blobs.GetValueOrDefault(blob.Digest) == blob)
            {
                _unused.AddLast(blob.Place);
                Trim();
            }
        }
    }

    private void Trim()
    {
        while ((_bytes > maxBytes || _blobs.Count > MaxFiles) && _unused.First is { Value: var oldest })
        {
            _unused.RemoveFirst();
            Remove(oldest);
        }
    }

    private void Remove(Blob blob)
    {
        _blobs.Remove(blob.Digest);
        _bytes -= blob.SizeBytes;
        FileCalls.TryDelete(blob.Path);
    }

    /// <summary>One content.</summary>
    internal sealed class Blob(Digest digest, long sizeBytes, string path)
    {
        internal Digest Digest => digest;

        internal long SizeBytes => sizeBytes;

        internal string Path => path;

        /// <summary>Whether it has arrived whole. If not, the next attempt asks for it again.</summary>
        internal TaskCompletionSource<bool> Arrival { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal LinkedListNode<Blob> Place => field ??= new(this);

        /// <summary>Its file's status when it had arrived.</summary>
        internal FileStat? Facts { get; set; }

        internal bool IsIntact => FileCalls.Stat(path, follow: false) == Facts;

        internal int Users { get; set; }
    }
}
