using System.Net.Sockets;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Triggers;

/// <summary>
/// Collects the paths in a folder for which the kernel reports a change. They are only hints: where inotify is silent
/// or exhausted, a listing finds the change.
/// </summary>
/// <param name="writers">Gets the events of the files.</param>
/// <param name="time">The clock.</param>
internal sealed class FolderSignal(WriterEvents writers, TimeProvider time) : IDisposable
{
    private const int MaxPaths = 10_000;
    private const Inotify.Kinds Reads = Inotify.Kinds.Opened | Inotify.Kinds.ClosedByReader;

    private static readonly EnumerationOptions s_subfolders = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    private readonly Signal _signal = new();
    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = new(StringComparer.Ordinal);
    private (string Path, ulong? Inode) _folder;
    private Inotify? _source;
    private Task? _reading;
    private Task? _changed;

    /// <summary>Follows this folder from now on, and returns the paths that changed since the last call.</summary>
    internal string[] Take(string folder, bool isRecursive)
    {
        (string, ulong?) identity = (folder, FileCalls.Stat(folder, follow: false)?.Inode);
        if (identity != _folder || _reading is { IsCompleted: true })
        {
            _folder = identity;
            Follow(folder, isRecursive);
        }

        lock (_gate)
        {
            _changed = _signal.Next;
            string[] paths = [.. _paths];
            _paths.Clear();
            return paths;
        }
    }

    /// <summary>Waits for a change after the last <see cref="Take"/>, but no longer than a time.</summary>
    internal Task WaitAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        Signal.WaitAsync([_changed ?? _signal.Next], limit, time, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _source?.Dispose();
        (_source, _reading) = (null, null);
    }

    private void Follow(string folder, bool isRecursive)
    {
        Dispose();
        writers.Clear();
        try
        {
            _source = new Inotify();
        }
        catch (IOException)
        {
            return;
        }

        Tree tree = new(_source, folder, isRecursive);
        tree.Watch("");
        _reading = Task.Run(() => ReadAsync(tree));
    }

    // After an overflow the watches of new folders may be missing, so it ends, and the next Take begins again.
    private async Task ReadAsync(Tree tree)
    {
        try
        {
            while (await tree.Source.ReadAsync() is var events
                && !events.Exists(one => one.Kind == Inotify.Kinds.Overflow))
            {
                events.ForEach(one => Add(tree, one));
            }
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // The folder is no longer followed.
        }
    }

    private void Add(Tree tree, Inotify.Event seen)
    {
        if (tree.Follow(seen) is not { } path)
        {
            return;
        }

        writers.Add(path, seen);
        lock (_gate)
        {
            if ((seen.Kind & Reads) == 0 && _paths.Count < MaxPaths && _paths.Add(path))
            {
                _signal.Raise();
            }
        }
    }

    /// <summary>The watches of a folder and its subfolders.</summary>
    private sealed class Tree(Inotify source, string root, bool isRecursive)
    {
        private readonly Dictionary<int, string> _folders = [];

        internal Inotify Source => source;

        // The parent is watched before it is listed, so no new folder is missed. A moved one keeps its watch.
        internal void Watch(string folder)
        {
            if (source.Watch(RefPath.Join(root, folder)) is not { } watch)
            {
                return;
            }

            _folders[watch] = folder;
            try
            {
                foreach (string below in
                    isRecursive ? Directory.GetDirectories(RefPath.Join(root, folder), "*", s_subfolders) : [])
                {
                    Watch(RefPath.Join(folder, Path.GetFileName(below)));
                }
            }
            catch (IOException)
            {
                // It is gone.
            }
        }

        /// <summary>Keeps the watches in step with an event, and returns its path; null if it has none here.</summary>
        internal string? Follow(Inotify.Event seen)
        {
            if (seen.Kind == Inotify.Kinds.Ended)
            {
                _folders.Remove(seen.Watch);
            }

            if (seen.Name.Length == 0 || !_folders.TryGetValue(seen.Watch, out string? folder))
            {
                return null;
            }

            string path = RefPath.Join(folder, seen.Name);
            if (seen.Kind == (Inotify.Kinds.Folder | Inotify.Kinds.MovedFrom))
            {
                // Its events have no path here any more, unless it arrives in another subfolder.
                foreach ((int watch, _) in _folders.Where(one => RefPath.IsWithin(one.Value, path)).ToList())
                {
                    _folders.Remove(watch);
                }
            }
            else if (isRecursive && seen.Kind is (Inotify.Kinds.Folder | Inotify.Kinds.Created)
                or (Inotify.Kinds.Folder | Inotify.Kinds.MovedTo))
            {
                Watch(path);
            }

            return path;
        }
    }
}
