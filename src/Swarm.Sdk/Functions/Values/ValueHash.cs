using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Values;

/// <summary>A fast hash that shows whether a value has changed within one process.</summary>
internal sealed class ValueHash : ValueSink, IBufferWriter<byte>
{
    private HashCode _hash;
    private byte[] _buffer = new byte[4096];
    private bool _isData = true;

    internal override bool IsRead => false;

    public void Advance(int count) => _hash.AddBytes(_buffer.AsSpan(0, count));

    public Memory<byte> GetMemory(int sizeHint = 0) =>
        sizeHint <= _buffer.Length ? _buffer : _buffer = new byte[sizeHint];

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>The hash of a value, without the content of its files, futures and functions.</summary>
    /// <exception cref="UnsendableException">It is not a value that can be sent.</exception>
    internal static int Of(object? value, Type type) => Read(value, type)._hash.ToHashCode();

    /// <summary>The same, or null if the value cannot be sent.</summary>
    internal static int? OrNull(object? value, Type type)
    {
        try
        {
            return Of(value, type);
        }
        catch (UnsendableException)
        {
            return null;
        }
    }

    /// <summary>The same if it holds no file, future or function, and otherwise null.</summary>
    internal static int? OfData(object? value, Type type) =>
        Read(value, type) is { _isData: true } sink ? sink._hash.ToHashCode() : null;

    internal override string AddArray(Array array)
    {
        NpyFile.ForEachPiece(array, piece => _hash.AddBytes(piece));
        return "";
    }

    internal override string AddFile(object file) => NoData($"{file}");

    internal override JsonNode AddFuture(Future future) => NoData(0);

    internal override JsonNode AddFunction(Delegate function) => NoData(0);

    private static ValueHash Read(object? value, Type type)
    {
        ValueHash sink = new();
        using Utf8JsonWriter writer = new(sink);
        sink.Write(writer, value, type);
        return sink;
    }

    private T NoData<T>(T standIn)
    {
        _isData = false;
        return standIn;
    }
}
