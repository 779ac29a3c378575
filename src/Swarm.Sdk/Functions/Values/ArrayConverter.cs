using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Sends numeric arrays of any rank. A small vector is a JSON array. Any other has its shape, and its values or the
/// path of its <see cref="NpyFile"/>.
/// </summary>
internal sealed class ArrayConverter : JsonConverterFactory
{
    private const int MaxInlineLength = 4096;

    internal static bool Handles(Type type) => type.IsArray && NpyFile.CanHold(type.GetElementType()!);

    public override bool CanConvert(Type typeToConvert) => Handles(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(
            typeof(Of<,>).MakeGenericType(typeToConvert, typeToConvert.GetElementType()!))!;

    private sealed class Of<TArray, T> : JsonConverter<TArray>
        where TArray : class
        where T : struct
    {
        public override TArray Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (reader.TokenType == JsonTokenType.StartArray)
            {
                return (TArray)(object)JsonSerializer.Deserialize<List<T>>(ref reader, options)!.ToArray();
            }

            JsonElement described = JsonElement.ParseValue(ref reader);
            int[] shape = [.. described.GetProperty("shape").EnumerateArray().Select(length => length.GetInt32())];
            if (described.TryGetProperty("npy", out JsonElement path))
            {
                return (TArray)(object)NpyFile.Read<T>(ValueReader.Current.PathOf(path.GetString()!), shape);
            }

            Array array = Array.CreateInstance(typeof(T), shape);
            List<T> values = described.GetProperty("values").Deserialize<List<T>>(options)!;
            NpyFile.ForEachPiece(
                array, piece => MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(values)).CopyTo(piece));
            return (TArray)(object)array;
        }

        public override void Write(Utf8JsonWriter writer, TArray value, JsonSerializerOptions options)
        {
            Array array = (Array)(object)value;
            bool isSmall = array.LongLength <= MaxInlineLength;
            if (isSmall && array is T[] vector)
            {
                JsonSerializer.Serialize(writer, new List<T>(vector), options);
                return;
            }

            writer.WriteStartObject();
            writer.WriteStartArray("shape");
            Array.ForEach(NpyFile.ShapeOf(array), writer.WriteNumberValue);
            writer.WriteEndArray();
            if (isSmall)
            {
                writer.WritePropertyName("values");
                JsonSerializer.Serialize(writer, array.Cast<T>().ToList(), options);
            }
            else
            {
                writer.WriteString("npy", ValueSink.Current.AddArray(array));
            }

            writer.WriteEndObject();
        }
    }
}
