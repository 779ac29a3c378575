namespace Swarm.Dashboard.Display;

/// <summary>Formats quantities for display. Times are in the time zone of this process.</summary>
public static class Format
{
    private static readonly string[] s_units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    public static string Number(long number) => number.ToString("N0");

    /// <summary>A count with its noun, such as <c>1 agent</c> or <c>2,000 activities</c>.</summary>
    public static string Count(long number, string one, string? many = null) =>
        $"{Number(number)} {(number == 1 ? one : many ?? one + "s")}";

    public static string Activities(long number) => Count(number, "activity", "activities");

    public static string Bytes(long sizeBytes)
    {
        int unit = Math.Min(s_units.Length - 1, (int)long.Log2(Math.Max(1, sizeBytes)) / 10);
        return $"{sizeBytes / Math.Pow(1024, unit):0.#} {s_units[unit]}";
    }

    public static string Duration(TimeSpan span) => Duration((long)span.TotalMicroseconds);

    public static string Duration(long micros) => TimeSpan.FromMicroseconds(micros) switch
    {
        { Ticks: <= 0 } => "0 s",
        { TotalMilliseconds: < 1 } => $"{micros} µs",
        { TotalMilliseconds: < 10 } span => $"{span.TotalMilliseconds:0.#} ms",
        { TotalMilliseconds: < 999.5 } span => $"{span.TotalMilliseconds:0} ms",
        { TotalMinutes: < 1 } span => $"{span.TotalSeconds:0.#} s",
        { TotalHours: < 1 } span => Pair(span.Minutes, "min", span.Seconds, "s"),
        { TotalDays: < 2 } span => Pair((int)span.TotalHours, "h", span.Minutes, "min"),
        var span => Pair(span.Days, "d", span.Hours, "h"),
    };

    /// <summary>A duration, or a dash if it is zero or was not measured.</summary>
    public static string DurationOrDash(long? micros) => micros > 0 ? Duration(micros.Value) : "–";

    public static string BytesOrDash(long? sizeBytes) => sizeBytes > 0 ? Bytes(sizeBytes.Value) : "–";

    public static string Share(double? fraction) => fraction is { } known ? $"{known * 100:0}%" : "–";

    public static string Time(DateTimeOffset time) => time.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss");

    public static string Time(long micros) => Time(At(micros));

    public static string Clock(long micros) => At(micros).ToLocalTime().ToString("HH:mm:ss");

    /// <summary>The time zone of the formatted times, such as <c>UTC+02:00</c>.</summary>
    public static string Zone(long micros) => $"UTC{At(micros).ToLocalTime():zzz}";

    public static string Amount(Resources amount) =>
        $"{amount.Cores:0.###} {(amount.MilliCores == 1000 ? "core" : "cores")}"
        + (amount.MemoryBytes > 0 ? $", {Bytes(amount.MemoryBytes)}" : "")
        + (amount.Gpus > 0 ? $", {Count(amount.Gpus, "GPU")}" : "");

    /// <summary>A sentence from a message that may begin in lower case or lack its full stop.</summary>
    public static string Sentence(string text) => text.Length == 0 ? text
        : $"{char.ToUpperInvariant(text[0])}{text[1..]}{(text[^1] is '.' or '?' ? "" : ".")}";

    /// <summary>A fraction as an SVG length.</summary>
    public static string Percent(double fraction) => $"{fraction * 100:0.###}%";

    /// <summary>An SVG coordinate.</summary>
    public static string Px(double value) => value.ToString("0.#");

    private static DateTimeOffset At(long micros) =>
        DateTimeOffset.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond);

    private static string Pair(int major, string majorUnit, int minor, string minorUnit) =>
        minor == 0 ? $"{major} {majorUnit}" : $"{major} {majorUnit} {minor} {minorUnit}";
}
