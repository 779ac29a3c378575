using Google.Protobuf;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Workers.Node;

/// <summary>Sends the agent what a program adds to one of its logs on a worker.</summary>
/// <param name="offset">How much of it the agent has.</param>
internal sealed class LogForwarder(string path, long offset, Func<ByteString, Task> send)
{
    private const int PieceBytes = 64 << 10;

    private long _sent = offset;

    internal async Task ForwardAsync()
    {
        long length = FileCalls.Stat(path, follow: false)?.SizeBytes ?? 0;
        using SafeFileHandle? file = length > _sent ? LiveFile.Open(path) : null;
        byte[] buffer = new byte[Math.Clamp(length - _sent, 0, PieceBytes)];
        while (_sent < length && RandomAccess.Read(file!, buffer, _sent) is > 0 and int count)
        {
            _sent += count;
            await send(ByteString.CopyFrom(buffer, 0, count));
        }
    }
}
