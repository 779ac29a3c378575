using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Keeps the clock time of a local <see cref="DateTime"/> that was written in the reader's zone. The serializer goes
/// through UTC, which moves a time that daylight saving skips, and overflows at the ends of the calendar.
/// </summary>
internal sealed class TimeConverter : JsonConverter<DateTime>
{
    private const int OffsetLength = 6;

    private readonly JsonConverter<DateTime> _standard = JsonMetadataServices.DateTimeConverter;

    public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        InThisZone(ref reader) ?? _standard.Read(ref reader, typeToConvert, options);

    public override DateTime ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        InThisZone(ref reader) ?? _standard.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        _standard.Write(writer, value, options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        _standard.WriteAsPropertyName(writer, value, options);

    private static DateTime? InThisZone(ref Utf8JsonReader reader)
    {
        if (reader.GetString() is not ([.., '+' or '-', _, _, ':', _, _] and var text))
        {
            return null;
        }

        DateTime clock = DateTime.SpecifyKind(
            DateTime.Parse(text[..^OffsetLength], CultureInfo.InvariantCulture), DateTimeKind.Local);
        return clock.ToString("O", CultureInfo.InvariantCulture)[^OffsetLength..] == text[^OffsetLength..]
            ? clock : null;
    }
}
