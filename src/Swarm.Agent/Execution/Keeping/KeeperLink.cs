using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>The agent's connection to one keeper.</summary>
internal sealed class KeeperLink : IDisposable
{
    private readonly KeeperChannel _channel;
    private readonly string _socket;
    private readonly int _child;
    private readonly Lock _gate = new();
    private readonly Dictionary<long, Action<BinaryReader?>> _calls = [];
    private readonly TaskCompletionSource<KeptGroup[]?> _greeted =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _lastCall;
    private int _users = 1;
    private volatile bool _isDetached;

    /// <summary>Connects. The caller is the first user.</summary>
    /// <param name="child">The keeper's process id, if this process has started it; otherwise 0.</param>
    /// <exception cref="IOException">The keeper is gone.</exception>
    internal KeeperLink(string socket, int child, ProcessRunner runner)
    {
        (_socket, _child, Runner) = (socket, child, runner);
        _channel = new KeeperChannel(UnixSocket.Connect(socket));
        new Thread(Receive) { IsBackground = true, Name = "keeper link" }.UnsafeStart();
    }

    internal ProcessRunner Runner { get; }

    /// <summary>The groups that it held at the connection; null if it has ended, or has an unknown version.</summary>
    internal Task<KeptGroup[]?> Greeted => _greeted.Task;

    internal Task Closed => _closed.Task;

    /// <summary>Whether anything but its first user holds it.</summary>
    internal bool IsShared => Volatile.Read(ref _users) > 1;

    /// <summary>Disconnects, and leaves the keeper's groups to the agent's next process.</summary>
    public void Dispose()
    {
        _isDetached = true;
        _channel.Flush();
        _channel.Shut();
    }

    internal void AddUser() => Interlocked.Increment(ref _users);

    /// <summary>Lets the keeper exit after the last user.</summary>
    internal void RemoveUser()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _channel.Flush();
            _channel.Shut(keepsReceiving: true);
        }
    }

    /// <summary>Queues a call, and returns its number.</summary>
    /// <param name="onReply">Gets the reply's fields on the receiving thread; null if the keeper is lost.</param>
    internal long Call(KeeperMessage kind, Action<BinaryWriter> fields, Action<BinaryReader?> onReply)
    {
        lock (_gate)
        {
            if (Closed.IsCompleted)
            {
                onReply(null);
                return 0;
            }

            _calls[++_lastCall] = onReply;
            _channel.Post(kind, _lastCall, fields);
            return _lastCall;
        }
    }

    /// <inheritdoc cref="KeeperChannel.Post"/>
    internal void Post(KeeperMessage kind, long call, Action<BinaryWriter>? fields = null) =>
        _channel.Post(kind, call, fields);

    internal void Flush() => _channel.Flush();

    private void Receive()
    {
        if (_channel.Receive(out _, out _) is { } hello && hello.ReadInt32() == KeeperCodec.Version)
        {
            _greeted.SetResult(hello.ReadList(() => new KeptGroup(this, hello.ReadSettings(), hello.ReadStatus())));
            while (_channel.Receive(out _, out long call) is { } reply)
            {
                Action<BinaryReader?>? onReply;
                lock (_gate)
                {
                    _calls.Remove(call, out onReply);
                }

                onReply?.Invoke(reply);
            }
        }

        _channel.Dispose();
        if (!_isDetached)
        {
            FileCalls.TryDelete(_socket);
            _ = _child == 0 ? 0 : Libc.WaitPid(_child, out _, 0);
            KeeperFiles.Remove(_socket);
        }

        lock (_gate)
        {
            _closed.SetResult();
            _greeted.TrySetResult(null);
        }

        Array.ForEach([.. _calls.Values], onReply => onReply(null));
    }
}
