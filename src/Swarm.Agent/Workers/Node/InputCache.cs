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

    /// <summary>Keeps content until <see cref="Unpin"/>.</summary>
    /// <param name="isNew">Whether the caller has to write it, and then call <see cref="Complete"/>.</param>
    internal Blob Pin(Digest digest, long sizeBytes, out bool isNew)
    {
        lock (_blobs)
        {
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

            blob.Arrival.SetResult(isWhole);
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
        Platform.FileCalls.TryDelete(blob.Path);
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

        internal int Users { get; set; }
    }
}
