using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Sends an enumeration by name. The serializer's converter confuses names that differ only in case.</summary>
internal sealed class EnumConverter : JsonConverterFactory
{
    private readonly JsonStringEnumConverter _byName = new();

    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum;

    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        string[] names = Enum.GetNames(typeToConvert);
        return names.Distinct(StringComparer.OrdinalIgnoreCase).Count() == names.Length
            ? _byName.CreateConverter(typeToConvert, options)
            : (JsonConverter)Activator.CreateInstance(typeof(ByExactName<>).MakeGenericType(typeToConvert))!;
    }

    private sealed class ByExactName<T> : JsonConverter<T>
        where T : struct, Enum
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Enum.Parse<T>(JsonElement.ParseValue(ref reader).ToString());

        public override T ReadAsPropertyName(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Enum.Parse<T>(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value.ToString());
    }
}
