using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Keeps the clock time of a local <see cref="DateTime"/>. The serializer goes through UTC, which changes the date in
/// another zone, moves a time that daylight saving skips, and overflows at the ends of the calendar.
/// </summary>
internal sealed class TimeConverter : JsonConverter<DateTime>
{
    private const int OffsetLength = 6;

    private readonly JsonConverter<DateTime> _standard = JsonMetadataServices.DateTimeConverter;

    public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LocalOf(reader.GetString()) ?? _standard.Read(ref reader, typeToConvert, options);

    public override DateTime ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        LocalOf(reader.GetString()) ?? _standard.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        _standard.Write(writer, value, options);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        _standard.WriteAsPropertyName(writer, value, options);

    private static DateTime? LocalOf(string? text)
    {
        if (text is not [.., '+' or '-', _, _, ':', _, _])
        {
            return null;
        }

        DateTime clock = DateTime.SpecifyKind(
            DateTime.Parse(text[..^OffsetLength], CultureInfo.InvariantCulture), DateTimeKind.Local);

        // When daylight saving ends, an hour occurs twice, and only the offset tells which one is meant.
        return TimeZoneInfo.Local.IsAmbiguousTime(clock)
            && DateTimeOffset.Parse(text, CultureInfo.InvariantCulture).LocalDateTime is var exact && exact == clock
            ? exact : clock;
    }
}
