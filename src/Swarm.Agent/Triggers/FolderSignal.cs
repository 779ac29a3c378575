using Swarm.Agent.Platform;

namespace Swarm.Agent.Triggers;

/// <summary>
/// Ends a wait early when the kernel reports a new name directly in a folder. It is only a hint: where inotify is
/// silent or exhausted, the wait runs its full time.
/// </summary>
internal sealed class FolderSignal : IDisposable
{
    private readonly Signal _signal = new();
    private readonly TimeProvider _time;
    private string? _folder;
    private FileSystemWatcher? _watcher;
    private Task _changed;

    internal FolderSignal(TimeProvider time) => (_time, _changed) = (time, _signal.Next);

    /// <summary>Follows this folder from now on; null for none.</summary>
    internal void Follow(string? folder)
    {
        if (folder == _folder)
        {
            return;
        }

        Dispose();
        _folder = folder;
        if (folder is null)
        {
            return;
        }

        try
        {
            _watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.FileName };
            _watcher.Created += OnChange;
            _watcher.Renamed += OnChange;
            _watcher.EnableRaisingEvents = true;
        }
        catch (Exception refused) when (refused is IOException or ArgumentException or UnauthorizedAccessException)
        {
            Dispose();
        }
    }

    /// <summary>Waits for a change since the last one that it returned; false if the limit passed first.</summary>
    internal async Task<bool> WaitAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        await Signal.WaitAsync([_changed], limit, _time, cancellationToken);
        if (!_changed.IsCompleted)
        {
            return false;
        }

        _changed = _signal.Next;
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _watcher?.Dispose();
        _watcher = null;
    }

    private void OnChange(object sender, FileSystemEventArgs change) => _signal.Raise();
}
