using System.Buffers.Binary;

namespace Swarm.Agent.Platform;

/// <summary>Tells whether a file was opened for writing on this host, through any of its hard links.</summary>
/// <remarks>All watches share one inotify instance, because a user may have only 128.</remarks>
internal sealed class WriteWatch : IDisposable
{
    // The user's other programs need watches too, and old kernels allow 8,192.
    private const int MaxWatches = 2048;
    private const uint Modified = 0x2;
    private const uint ClosedAfterWrite = 0x8;
    private const int EventBytes = 16;

    private static readonly int s_instance = Libc.NotifyInit(Libc.CloseOnExec | Libc.NonBlocking);
    private static readonly Dictionary<int, WriteWatch> s_watches = [];
    private static readonly byte[] s_events = new byte[256 * EventBytes];

    private readonly int _id;
    private int _users;
    private int _changes;
    private bool _wasWritten;
    private bool _isModified;

    private WriteWatch(int id) => _id = id;

    /// <summary>Whether it may have been written since the first of its current watchers began.</summary>
    internal bool WasWritten
    {
        get
        {
            lock (s_watches)
            {
                ReadEvents();
                return _wasWritten;
            }
        }
    }

    /// <summary>How often a writer has modified and closed it.</summary>
    internal int Changes
    {
        get
        {
            lock (s_watches)
            {
                ReadEvents();
                return _changes;
            }
        }
    }

    /// <summary>Watches a file until the result is disposed of, once. Null if no watch is left.</summary>
    internal static WriteWatch? TryBegin(string path)
    {
        lock (s_watches)
        {
            int id = s_watches.Count < MaxWatches ? Libc.NotifyAdd(s_instance, path, Modified | ClosedAfterWrite) : -1;
            if (id < 0)
            {
                return null;
            }

            WriteWatch watch = s_watches.GetValueOrDefault(id) ?? (s_watches[id] = new WriteWatch(id));
            watch._users++;
            return watch;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (s_watches)
        {
            if (--_users == 0)
            {
                s_watches.Remove(_id);
                _ = Libc.NotifyRemove(s_instance, _id);
            }
        }
    }

    // Setting the modification time is reported as a modification too, but closes nothing.
    private void Note(uint kind)
    {
        _wasWritten = true;
        _changes += _isModified && kind == ClosedAfterWrite ? 1 : 0;
        _isModified = kind == Modified;
    }

    // The events of a file have no name, and so a fixed length. The id -1 says that events were lost.
    private static void ReadEvents()
    {
        for (nint count; (count = Libc.Read(s_instance, s_events, s_events.Length)) > 0;)
        {
            for (int at = 0; at < count; at += EventBytes)
            {
                int id = BinaryPrimitives.ReadInt32LittleEndian(s_events.AsSpan(at));
                uint kind = BinaryPrimitives.ReadUInt32LittleEndian(s_events.AsSpan(at + sizeof(int)));
                foreach (int written in id < 0 ? s_watches.Keys.ToArray() : [id])
                {
                    s_watches.GetValueOrDefault(written)?.Note(kind);
                }
            }
        }
    }
}
