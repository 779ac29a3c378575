using Swarm.Agent.Platform;

namespace Swarm.Agent.Triggers;

/// <summary>
/// What inotify has shown of the writers of a folder's files, whatever their account. It shows nothing of another host,
/// or of a file that was opened before its folder was watched. Paths are below that folder. Thread-safe.
/// </summary>
internal sealed class WriterEvents
{
    private const int GenerationSize = 50_000;

    private readonly Lock _gate = new();

    // The files that are open, or new and not opened yet. The kernel does not say whether an open is for writing.
    private readonly Dictionary<string, Use> _used = new(StringComparer.Ordinal);
    private HashSet<string> _finished = new(StringComparer.Ordinal);
    private HashSet<string> _finishedEarlier = new(StringComparer.Ordinal);

    // What the last rename has taken away, by the rest of each path.
    private (int Cookie, (string Below, Use Use)[] Uses) _moving = (0, []);

    /// <summary>The files that were created or written, and that their writer has not closed.</summary>
    internal string[] Open
    {
        get
        {
            lock (_gate)
            {
                return [.. _used.Where(one => one.Value is { Opens: > 0, IsChanged: true }).Select(one => one.Key)];
            }
        }
    }

    /// <summary>Whether a writer has closed a file, or has renamed it or one of its folders into place.</summary>
    internal bool IsFinished(string path)
    {
        lock (_gate)
        {
            return RefPath.WithFolders(path).Any(one => _finished.Contains(one) || _finishedEarlier.Contains(one));
        }
    }

    /// <summary>Forgets everything, because events were missed.</summary>
    internal void Clear()
    {
        lock (_gate)
        {
            _used.Clear();
            _finished.Clear();
            _finishedEarlier.Clear();
        }
    }

    internal void Add(string path, Inotify.Event seen)
    {
        lock (_gate)
        {
            Use use = _used.GetValueOrDefault(path);
            switch (seen.Kind)
            {
                case Inotify.Kinds.Created:
                    Forget(path);
                    Set(path, new Use(0, IsChanged: true));
                    break;
                case Inotify.Kinds.Opened:
                    Set(path, use with { Opens = use.Opens + 1 });
                    break;

                // A change of the modification time alone looks like a write, and needs no open file.
                case Inotify.Kinds.Written when use.Opens > 0:
                    Set(path, use with { IsChanged = true });
                    break;
                case Inotify.Kinds.ClosedByReader when use.Opens > 1 || !use.HasEndedWrite:
                    Set(path, use.Opens > 1 ? use with { Opens = use.Opens - 1 } : default);
                    break;

                // Another open descriptor may belong to a paused writer, so only the last close completes the file.
                case Inotify.Kinds.ClosedByWriter when use.Opens > 1:
                    Forget(path);
                    Set(path, new Use(use.Opens - 1, IsChanged: false, HasEndedWrite: true));
                    break;
                case Inotify.Kinds.ClosedByWriter or Inotify.Kinds.ClosedByReader:
                    Set(path, default);
                    Finish(path);
                    break;
                case Inotify.Kinds.Deleted or (Inotify.Kinds.Deleted | Inotify.Kinds.Folder):
                    Forget(path);
                    break;
                case Inotify.Kinds.MovedFrom:
                    TakeAway(path, [path], seen.Cookie);
                    break;
                case Inotify.Kinds.MovedFrom | Inotify.Kinds.Folder:
                    TakeAway(path, [path, .. _used.Keys.Where(one => RefPath.IsWithin(one, path))], seen.Cookie);
                    break;
                case Inotify.Kinds.MovedTo or (Inotify.Kinds.MovedTo | Inotify.Kinds.Folder):
                    Forget(path);
                    foreach ((string below, Use moved) in _moving.Cookie == seen.Cookie ? _moving.Uses : [])
                    {
                        Set(path + below, moved.Opens > 0 ? moved : default);
                    }

                    Finish(path);
                    break;
            }
        }
    }

    private void TakeAway(string path, string[] files, int cookie)
    {
        _moving = (cookie, Array.ConvertAll(files, file => (file[path.Length..], _used.GetValueOrDefault(file))));
        Array.ForEach(files, Forget);
    }

    // A file that does not fit counts as unseen.
    private void Set(string path, Use use)
    {
        if (use == default)
        {
            _used.Remove(path);
        }
        else if (_used.Count < GenerationSize || _used.ContainsKey(path))
        {
            _used[path] = use;
        }
    }

    private void Finish(string path)
    {
        if (_finished.Count == GenerationSize)
        {
            (_finishedEarlier, _finished) = (_finished, new(StringComparer.Ordinal));
        }

        _finished.Add(path);
    }

    private void Forget(string path)
    {
        _used.Remove(path);
        _finished.Remove(path);
        _finishedEarlier.Remove(path);
    }

    private readonly record struct Use(int Opens, bool IsChanged, bool HasEndedWrite = false);
}
