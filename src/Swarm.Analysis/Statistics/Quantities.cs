using System.Globalization;

namespace Swarm.Analysis.Statistics;

/// <summary>Formats sizes, durations, times and counts, for the terminal, the dashboard and the findings.</summary>
public static class Quantities
{
    private const long Second = 1_000_000;
    private const long Minute = 60 * Second;
    private const long Hour = 60 * Minute;
    private const long Day = 24 * Hour;

    /// <summary>A size, such as <c>1.5 MiB</c>.</summary>
    public static string Bytes(long sizeBytes) => ByteSizes.Format(sizeBytes);

    /// <inheritdoc cref="Duration(long)"/>
    public static string Duration(TimeSpan span) => Duration(span.Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>A duration in at most two units, such as <c>250 ms</c>, <c>1.2 s</c> or <c>1 min 30 s</c>.</summary>
    public static string Duration(long micros) => micros switch
    {
        <= 0 => "0 s",
        < 1000 => string.Create(CultureInfo.InvariantCulture, $"{micros} µs"),
        < 10_000 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e3:0.#} ms"),
        < 999_500 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e3:0} ms"),
        < 59_950_000 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e6:0.#} s"),
        < Minute => "1 min",
        < Hour => Pair(micros / Minute, "min", micros % Minute / Second, "s"),
        < 2 * Day => Pair(micros / Hour, "h", micros % Hour / Minute, "min"),
        _ => Pair(micros / Day, "d", micros % Day / Hour, "h"),
    };

    /// <summary>A timestamp in the local time zone.</summary>
    public static string Time(DateTimeOffset time) =>
        time.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>A count with its noun, such as <c>1 agent</c> or <c>2,000 activities</c>.</summary>
    public static string Count(long count, string singular, string? plural = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {(count == 1 ? singular : plural ?? singular + "s")}");

    public static string Activities(long count) => Count(count, "activity", "activities");

    internal static string Times(double ratio) => string.Create(CultureInfo.InvariantCulture, $"{ratio:0.#} times");

    private static string Pair(long major, string majorUnit, long minor, string minorUnit) => minor == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{major} {majorUnit}")
        : string.Create(CultureInfo.InvariantCulture, $"{major} {majorUnit} {minor} {minorUnit}");

    /// <summary>A number of hours, without the unit.</summary>
    public static string Hours(double hours) => hours < 10 ? $"{hours:0.000}" : $"{hours:#,0}";
}
