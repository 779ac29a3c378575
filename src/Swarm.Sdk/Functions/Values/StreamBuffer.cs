using System.Buffers;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Passes JSON on as it is written. Given a stream, the writer would hold a whole value in memory.</summary>
internal sealed class StreamBuffer(Stream stream, long maxBytes = long.MaxValue) : IBufferWriter<byte>
{
    private byte[] _buffer = [];

    public void Advance(int count) => stream.Write(_buffer, 0, count);

    /// <exception cref="UnsendableException">The limit is exceeded.</exception>
    public Memory<byte> GetMemory(int sizeHint = 0) => stream.Position > maxBytes
        ? throw new UnsendableException($"it has more than {maxBytes} bytes as JSON", "use a numeric array or a file")
        : sizeHint < _buffer.Length ? _buffer : _buffer = new byte[sizeHint + 1];

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
}
