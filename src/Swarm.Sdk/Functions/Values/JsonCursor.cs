using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Reads JSON token by token, from memory or from a stream of any length.</summary>
internal ref struct JsonCursor
{
    private const int FirstBufferBytes = 1 << 16;

    private readonly Stream? _stream;
    private byte[] _buffer = [];
    private int _length;

    /// <summary>The reader, at the current token.</summary>
    internal Utf8JsonReader Reader;

    internal JsonCursor(ReadOnlySpan<byte> json) => Reader = new(json, Options);

    internal JsonCursor(Stream json)
    {
        _stream = json;
        _buffer = new byte[json.CanSeek ? Math.Min(json.Length + 1, FirstBufferBytes) : FirstBufferBytes];
        Reader = new([], isFinalBlock: false, new JsonReaderState(Options));
    }

    internal readonly JsonTokenType Token => Reader.TokenType;

    private static JsonReaderOptions Options => new() { MaxDepth = ValueContracts.MaxJsonDepth };

    /// <summary>Moves to the next token.</summary>
    /// <param name="isWhole">Whether all of the object or array that starts there has to be in memory.</param>
    internal JsonTokenType Next(bool isWhole = false)
    {
        while ((isWhole && !Reader.IsFinalBlock && !HasWholeValue(Reader)) || !Reader.Read())
        {
            Refill();
        }

        return Token;
    }

    /// <summary>Moves to the first token of a value of a shape, or to the end of the array.</summary>
    internal JsonTokenType Next(Shape shape) => Next(shape.Usual.Scalar is { NeedsSerializer: true });

    /// <summary>Moves from the name of a property to its string.</summary>
    internal string NextString() => Next() == JsonTokenType.String ? Reader.GetString()!
        : throw new InvalidDataException($"a value has {Token} in place of a string");

    /// <summary>Whether the current token is the name of this property.</summary>
    internal readonly bool IsAt(ReadOnlySpan<byte> name) =>
        Token == JsonTokenType.PropertyName && Reader.ValueTextEquals(name);

    /// <exception cref="InvalidDataException">The current token is another.</exception>
    internal readonly void Require(JsonTokenType token)
    {
        if (Token != token)
        {
            throw new InvalidDataException($"a value has {Token} in place of {token}");
        }
    }

    private static bool HasWholeValue(Utf8JsonReader copy) => copy.Read() && copy.TrySkip();

    private void Refill()
    {
        if (Reader.IsFinalBlock)
        {
            throw new InvalidDataException("a value ends too early");
        }

        Span<byte> rest = _buffer.AsSpan((int)Reader.BytesConsumed.._length);
        _buffer = rest.Length < _buffer.Length ? _buffer
            : rest.Length < Array.MaxLength ? new byte[Math.Min(2L * rest.Length, Array.MaxLength)]
            : throw new InvalidDataException("a part of a value has more than 2 GiB as JSON");
        rest.CopyTo(_buffer);
        Span<byte> free = _buffer.AsSpan(rest.Length);
        _length = rest.Length + _stream!.ReadAtLeast(free, free.Length, throwOnEndOfStream: false);
        Reader = new(_buffer.AsSpan(0, _length), isFinalBlock: _length < _buffer.Length, Reader.CurrentState);
    }
}
