using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Swarm.Analysis.Provenance;

/// <summary>What the provenance documents have in common.</summary>
internal static class ExportJson
{
    internal static Utf8JsonWriter Open(Stream stream) =>
        new(stream, new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <summary>An ISO 8601 time in UTC; null for 0.</summary>
    internal static string? Time(long micros) => micros <= 0 ? null
        : DateTime.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond)
            .ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'+00:00'", CultureInfo.InvariantCulture);

    /// <summary>Percent-encodes each segment of a path.</summary>
    internal static string Escape(string path) => string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    /// <summary>Writes a property unless its value is null or empty.</summary>
    internal static void WriteOptional(this Utf8JsonWriter json, string name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            json.WriteString(name, value);
        }
    }

    /// <summary>Ends an object, and flushes now and then so that a large document is not held in memory.</summary>
    internal static void EndRecord(this Utf8JsonWriter json)
    {
        json.WriteEndObject();
        if (json.BytesPending > 1 << 16)
        {
            json.Flush();
        }
    }
}
