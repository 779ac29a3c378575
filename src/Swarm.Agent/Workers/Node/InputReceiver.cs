using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>Builds a worker's copy of a workspace, and asks only for the content that its cache lacks.</summary>
internal sealed class InputReceiver(string root, InputCache cache, FileSharing sharing) : IDisposable
{
    private readonly TreeWriter _tree = new(root);
    private readonly Dictionary<int, (Entry Entry, string Path)> _unplaced = [];
    private readonly Dictionary<int, InputCache.Blob> _pinned = [];
    private readonly Queue<int> _asked = [];
    private (IncomingFile File, DigestBuilder Hash)? _incoming;

    /// <summary>What the agent has, by absolute path, with the status of this copy.</summary>
    internal Dictionary<string, FileStat> Known { get; } = [];

    internal void OnEntries(IEnumerable<Entry> entries)
    {
        // The agent repeats the entries whose content was cut off.
        if (_unplaced.Count > 0)
        {
            return;
        }

        cache.CreateFolder();
        foreach ((int index, Entry entry) in entries.Index())
        {
            string path = _tree.Prepare(entry);
            if (entry.Kind == Entry.Types.Kind.File)
            {
                _unplaced[index] = (entry, path);
            }
            else
            {
                Known[path] = FileCalls.Stat(path, follow: false) ?? default;
            }
        }
    }

    /// <exception cref="SwarmException">A file has another digest than its entry.</exception>
    internal void OnContent(Piece piece)
    {
        InputCache.Blob blob = _pinned[_asked.Peek()];
        (IncomingFile file, DigestBuilder hash) = _incoming ??= (new(blob.Path, piece.Entry), new());
        hash.Append(piece.Content.Span);
        if (!file.Append(piece.Content.Span))
        {
            return;
        }

        if (hash.Finish() != blob.Digest)
        {
            throw new SwarmException(
                ErrorCode.ChecksumMismatch, $"the input '{Path.GetFileName(file.Entry.Path)}' has another digest");
        }

        CloseIncoming();
        _asked.Dequeue();
        cache.Complete(blob, isWhole: true);
    }

    /// <summary>The entries whose content it needs next. If there are none, all files are in place.</summary>
    internal async Task<Missing> SettleAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            foreach ((int index, (Entry entry, _)) in _unplaced.Where(one => !_pinned.ContainsKey(one.Key)))
            {
                _pinned[index] = cache.Pin(ModelCodec.Decode(entry.Digest), entry.SizeBytes, out bool isNew);
                if (isNew)
                {
                    _asked.Enqueue(index);
                }
            }

            // It waits for other attempts only when none waits for it.
            if (_asked.Count > 0 || _unplaced.Count == 0)
            {
                return new Missing { Indexes = { _asked }, Offset = _incoming?.File.WrittenBytes ?? 0 };
            }

            await PlaceAsync(cancellationToken);
        }
    }

    public void Dispose()
    {
        CloseIncoming();
        while (_asked.TryDequeue(out int index))
        {
            cache.Complete(_pinned[index], isWhole: false);
        }

        Array.ForEach([.. _pinned.Values], cache.Unpin);
        _pinned.Clear();
    }

    // Each attempt gets copies, so that no program can change what the next one reads.
    private async Task PlaceAsync(CancellationToken cancellationToken)
    {
        foreach ((int index, InputCache.Blob blob) in _pinned.ToArray())
        {
            if (await blob.Arrival.Task.WaitAsync(cancellationToken))
            {
                (Entry entry, string path) = _unplaced[index];

                // A lost connection may have interrupted an earlier copy.
                FileCalls.TryDelete(path);
                await (cache.TryMove(blob, path) ? Task.CompletedTask : CopyAsync(blob, path, cancellationToken));

                // No write can give the file this time, however coarse the kernel's clock is.
                entry.WrittenNanos--;
                TreeWriter.Finish(path, entry);
                Known[path] = FileCalls.Stat(path, follow: false) ?? default;
                _unplaced.Remove(index);
            }

            _pinned.Remove(index);
            cache.Unpin(blob);
        }
    }

    private async Task CopyAsync(InputCache.Blob blob, string path, CancellationToken cancellationToken)
    {
        await sharing.CopyAsync(blob.Path, path, cancellationToken);
        if (!blob.IsIntact)
        {
            throw new IOException($"another program has changed its cached input '{blob.Path}'");
        }
    }

    private void CloseIncoming()
    {
        _incoming?.File.Dispose();
        _incoming?.Hash.Dispose();
        _incoming = null;
    }
}
