using System.Collections.Concurrent;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Context;

/// <summary>The slots below an agent's root, and the records that earlier processes have left in them.</summary>
internal sealed class RunRecords : IDisposable
{
    private const int MaxOpen = 64;

    private readonly string _folder;
    private readonly ConcurrentDictionary<string, RunRecord> _found = new(StringComparer.Ordinal);
    private readonly ConcurrentStack<RecordSlot> _free = [];
    private readonly SemaphoreSlim _flushing = new(1);
    private int _made;

    /// <summary>Reads the records. The caller holds the root's lock.</summary>
    internal RunRecords(AgentFolders folders)
    {
        _folder = folders.Attempts;
        foreach (string path in Directory.Exists(_folder) ? Directory.GetFiles(_folder) : [])
        {
            using RecordSlot slot = new(path, staysOpen: false);
            if (!(RunRecord.Read(slot) is { } record && folders.Run(record.Activity, record.Attempt) is var workspace
                && (record.End?.Answer is not null || Directory.Exists(workspace))
                && _found.TryAdd(workspace, record)))
            {
                FileCalls.TryDelete(path);
            }
        }
    }

    /// <summary>The records of earlier processes that nobody has taken.</summary>
    internal IReadOnlyList<RunRecord> Found => [.. _found.Values];

    public void Dispose()
    {
        Array.ForEach([.. _free], slot => slot.Dispose());
        _flushing.Dispose();
    }

    /// <summary>Flushes the file system of a workspace. That may take long, so it blocks only one thread.</summary>
    /// <exception cref="IOException">Something could not be written.</exception>
    internal async Task FlushAsync(string workspace, CancellationToken cancellationToken)
    {
        await _flushing.WaitAsync(cancellationToken);
        try
        {
            using OpenInode folder = new(workspace);
            folder.SyncFileSystem();
        }
        finally
        {
            _flushing.Release();
        }
    }

    internal RunRecord? Find(string workspace) => _found.GetValueOrDefault(workspace);

    internal RunRecord? Take(string workspace) => _found.TryRemove(workspace, out RunRecord? record) ? record : null;

    /// <exception cref="IOException">The disk is full.</exception>
    internal RecordSlot Reserve()
    {
        if (_free.TryPop(out RecordSlot? slot))
        {
            return slot;
        }

        DurableFile.CreateFolder(_folder);
        return new(Path.Combine(_folder, $"{Guid.NewGuid():N}"), Interlocked.Increment(ref _made) <= MaxOpen);
    }

    internal void Free(RecordSlot slot)
    {
        try
        {
            slot.Clear();
            _free.Push(slot);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The record of a closed attempt is never adopted.
            slot.Dispose();
        }
    }
}
