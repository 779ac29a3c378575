using Swarm.Analysis.Statistics;

namespace Swarm.Dashboard.Display;

/// <summary>What pages format beyond <see cref="Quantities"/>. Times are in the time zone of this process.</summary>
public static class Format
{
    public static string Number(long number) => number.ToString("N0");

    /// <summary>A duration, or a dash if it is zero or was not measured.</summary>
    public static string DurationOrDash(long? micros) => micros > 0 ? Quantities.Duration(micros.Value) : "–";

    public static string BytesOrDash(long? sizeBytes) => sizeBytes > 0 ? Quantities.Bytes(sizeBytes.Value) : "–";

    public static string Share(double? fraction) => fraction is { } known ? $"{known * 100:0}%" : "–";

    public static string Time(long micros) => Quantities.Time(At(micros));

    public static string Clock(long micros) => At(micros).ToLocalTime().ToString("HH:mm:ss");

    /// <summary>The time zone of the formatted times, such as <c>UTC+02:00</c>.</summary>
    public static string Zone(long micros) => $"UTC{At(micros).ToLocalTime():zzz}";

    public static string Amount(Resources amount) =>
        $"{amount.Cores:0.###} {(amount.MilliCores == 1000 ? "core" : "cores")}"
        + (amount.MemoryBytes > 0 ? $", {Quantities.Bytes(amount.MemoryBytes)}" : "")
        + (amount.Gpus > 0 ? $", {Quantities.Count(amount.Gpus, "GPU")}" : "");

    /// <summary>A sentence from a message that may begin in lower case or lack its full stop.</summary>
    public static string Sentence(string text) => text.Length == 0 ? text
        : $"{char.ToUpperInvariant(text[0])}{text[1..]}{(text[^1] is '.' or '?' ? "" : ".")}";

    /// <summary>A fraction as an SVG length.</summary>
    public static string Percent(double fraction) => $"{fraction * 100:0.###}%";

    /// <summary>An SVG coordinate.</summary>
    public static string Px(double value) => value.ToString("0.#");

    internal static DateTimeOffset At(long micros) =>
        DateTimeOffset.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond);
}
