using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Sends a string or a character, but refuses half of a surrogate pair, which UTF-8 cannot hold.</summary>
/// <param name="standard">The serializer's own converter, which would replace it.</param>
internal sealed class TextConverter<T>(JsonConverter<T> standard) : JsonConverter<T>
    where T : notnull
{
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        standard.Read(ref reader, typeToConvert, options);

    public override T ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        standard.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        standard.Write(writer, Whole(value), options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        standard.WriteAsPropertyName(writer, Whole(value), options);

    private static T Whole(T value)
    {
        ReadOnlySpan<char> rest = value.ToString();
        while (rest.IndexOfAnyInRange('\ud800', '\udfff') is var at and >= 0)
        {
            rest = Rune.DecodeFromUtf16(rest[at..], out _, out int length) == OperationStatus.Done
                ? rest[(at + length)..]
                : throw new UnsendableException(
                    $"a text has only half of a character (U+{(int)rest[at]:X4})",
                    "cut text between characters, as EnumerateRunes() does");
        }

        return value;
    }
}
