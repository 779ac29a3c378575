using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// The published files whose result the log has neither accepted nor rejected. Only the attempt that published a path
/// last may take it back.
/// </summary>
internal sealed class PendingFiles
{
    private readonly Dictionary<string, Publication> _owners = new(StringComparer.Ordinal);
    private readonly HashSet<string> _abandoned = new(StringComparer.Ordinal);
    private int _preparing;

    /// <summary>Held while destinations change.</summary>
    internal Lock Gate { get; } = new();

    /// <summary>Notes that an attempt begins to publish.</summary>
    internal void Begin()
    {
        lock (Gate)
        {
            _preparing++;
        }
    }

    /// <summary>Notes that it has finished or failed.</summary>
    internal void End()
    {
        lock (Gate)
        {
            _preparing--;
            RemoveFolders([]);
        }
    }

    /// <summary>
    /// Removes those of the folders that are empty, as soon as no attempt is publishing and may be about to use one.
    /// The caller holds <see cref="Gate"/>.
    /// </summary>
    internal void RemoveFolders(IEnumerable<string> folders)
    {
        _abandoned.UnionWith(folders);
        if (_preparing > 0 || _abandoned.Count == 0)
        {
            return;
        }

        foreach (string folder in _abandoned.OrderByDescending(folder => folder.Length))
        {
            FileCalls.TryRemoveEmpty(folder);
        }

        _abandoned.Clear();
    }

    /// <summary>Records who published a path. The caller holds <see cref="Gate"/>.</summary>
    internal void Add(string path, Publication owner) => _owners[path] = owner;

    /// <summary>Forgets a path; false if another attempt has it. The caller holds <see cref="Gate"/>.</summary>
    internal bool Remove(string path, Publication owner) =>
        _owners.GetValueOrDefault(path) == owner && _owners.Remove(path);

    /// <summary>Keeps a path from being taken back, because another attempt may rely on it.</summary>
    internal void Adopt(string path)
    {
        lock (Gate)
        {
            _owners.Remove(path);
            _abandoned.Remove(path);

            // An agent that shares the folder through a mount sees the new status change time.
            if (FileCalls.Stat(path, follow: false) is { IsFile: true, Links: 1, IsWritable: false } copy)
            {
                FileCalls.TrySetWriteTime(path, copy.WrittenNanos);
            }
        }
    }
}
