using System.Buffers.Binary;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>Messages on the connection between an agent and a keeper. One thread receives, and any may send.</summary>
/// <remarks>The queue holds at most a few messages for each program. A frozen peer blocks only one sender.</remarks>
/// <param name="overflow">Provides that sender, so that no caller is blocked; null if callers may be.</param>
internal sealed class KeeperChannel(UnixSocket socket, TaskSet? overflow = null) : IDisposable
{
    private readonly Lock _gate = new();
    private BinaryWriter _queued = new(new MemoryStream());
    private BinaryWriter _sending = new(new MemoryStream());
    private byte[] _received = new byte[16 << 10];
    private int _start;
    private int _end;
    private bool _isFlushing;
    private bool _isDisposed;

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            socket.Dispose();
        }
    }

    /// <summary>Queues a message for the next <see cref="Flush"/>.</summary>
    internal void Post(KeeperMessage kind, long call, Action<BinaryWriter>? fields = null)
    {
        lock (_gate)
        {
            MemoryStream bytes = (MemoryStream)_queued.BaseStream;
            int start = (int)bytes.Length;
            _queued.Write(0);
            _queued.Write((byte)kind);
            _queued.Write(call);
            fields?.Invoke(_queued);
            BinaryPrimitives.WriteInt32LittleEndian(bytes.GetBuffer().AsSpan(start), (int)bytes.Length - start);
        }
    }

    internal void Flush() => Send(TakeQueued(isFlusher: false), 0, mayWait: overflow is null);

    /// <summary>Waits for a message, whose fields are valid until the next; null at the connection's end.</summary>
    internal BinaryReader? Receive(out KeeperMessage kind, out long call)
    {
        (kind, call) = (default, 0);
        int length = Fill(sizeof(int)) ? BinaryPrimitives.ReadInt32LittleEndian(_received.AsSpan(_start)) : 0;
        if (length == 0 || !Fill(length))
        {
            return null;
        }

        BinaryReader fields = new(new MemoryStream(_received, _start + sizeof(int), length - sizeof(int)));
        _start += length;
        (kind, call) = ((KeeperMessage)fields.ReadByte(), fields.ReadInt64());
        return fields;
    }

    /// <inheritdoc cref="UnixSocket.Shut"/>
    internal void Shut(bool keepsReceiving = false)
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                socket.Shut(keepsReceiving);
            }
        }
    }

    private void Send(MemoryStream? bytes, int start, bool mayWait)
    {
        try
        {
            for (; bytes is not null; (bytes, start) = (TakeQueued(isFlusher: true), 0))
            {
                int end = (int)bytes.Length;
                if (socket.Send(bytes.GetBuffer().AsSpan(start..end), mayWait) is > 0 and int left)
                {
                    SendLater(bytes, end - left);
                    return;
                }

                bytes.SetLength(0);
            }
        }
        catch (ObjectDisposedException)
        {
            // The receiving thread has seen the end of the connection.
        }
    }

    private void SendLater(MemoryStream bytes, int start) => overflow!.Start(() =>
    {
        Send(bytes, start, mayWait: true);
        return Task.CompletedTask;
    });

    private MemoryStream? TakeQueued(bool isFlusher)
    {
        lock (_gate)
        {
            if (_isFlushing && !isFlusher)
            {
                return null;
            }

            (_queued, _sending) = (_sending, _queued);
            _isFlushing = _sending.BaseStream.Length > 0;
            return _isFlushing ? (MemoryStream)_sending.BaseStream : null;
        }
    }

    private bool Fill(int count)
    {
        while (_end - _start < count)
        {
            Array.Copy(_received, _start, _received, 0, _end -= _start);
            _start = 0;
            Array.Resize(ref _received, Math.Max(count, _received.Length));
            int more = socket.Receive(_received.AsSpan(_end));
            if (more == 0)
            {
                return false;
            }

            _end += more;
        }

        return true;
    }
}
