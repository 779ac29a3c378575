using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>One thread that waits, with epoll, for the output and exit of all child processes.</summary>
internal sealed class ChildWatcher : IDisposable
{
    private const int Add = 1;
    private const int Delete = 2;
    private const uint Readable = 1;
    private const int MaxEvents = 64;
    private const int BufferSizeBytes = 64 * 1024;

    // The kernel's struct epoll_event is packed on x86-64 and nowhere else.
    private static readonly int s_dataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    // Keyed by our own ids, because descriptors are reused and a stale event must not reach the new listener.
    private readonly ConcurrentDictionary<long, Action<byte[]>> _listeners = new();
    private readonly int _epoll = Libc.EpollCreate(Libc.CloseOnExec);
    private readonly int _stop = Libc.EventFd(0, Libc.CloseOnExec);
    private readonly Thread _thread;
    private long _numbers;
    private volatile bool _stopping;

    internal ChildWatcher()
    {
        if (_epoll < 0 || _stop < 0)
        {
            throw Libc.Failure("epoll_create1");
        }

        Watch(_stop, _ => { });
        _thread = new Thread(Loop) { IsBackground = true, Name = "child watcher" };
        _thread.Start();
    }

    public void Dispose()
    {
        _stopping = true;
        ulong one = 1;
        _ = Libc.Write(_stop, ref one, sizeof(ulong));
        _thread.Join();
        _ = Libc.Close(_stop);
        _ = Libc.Close(_epoll);
    }

    /// <summary>Calls the listener with a scratch buffer whenever the descriptor is readable.</summary>
    /// <returns>The id of the watch.</returns>
    internal long Watch(int descriptor, Action<byte[]> listener)
    {
        long number = Interlocked.Increment(ref _numbers);
        _listeners[number] = listener;
        byte[] change = new byte[16];
        BinaryPrimitives.WriteUInt32LittleEndian(change, Readable);
        BinaryPrimitives.WriteInt64LittleEndian(change.AsSpan(s_dataOffset), number);
        if (Libc.EpollControl(_epoll, Add, descriptor, change) != 0)
        {
            throw Libc.Failure("epoll_ctl");
        }

        return number;
    }

    /// <summary>Ends a watch and closes its descriptor.</summary>
    internal void Close(long number, int descriptor)
    {
        _listeners.TryRemove(number, out _);
        _ = Libc.EpollControl(_epoll, Delete, descriptor, null);
        _ = Libc.Close(descriptor);
    }

    private void Loop()
    {
        int stride = s_dataOffset + sizeof(ulong);
        byte[] events = new byte[MaxEvents * stride];
        byte[] buffer = new byte[BufferSizeBytes];
        while (!_stopping)
        {
            int count = Libc.EpollWait(_epoll, events, MaxEvents, Timeout.Infinite);
            for (int i = 0; i < count; i++)
            {
                long number = BinaryPrimitives.ReadInt64LittleEndian(events.AsSpan((i * stride) + s_dataOffset));
                if (_listeners.TryGetValue(number, out Action<byte[]>? listener))
                {
                    listener(buffer);
                }
            }
        }
    }
}
