using System.Globalization;

namespace Swarm.Analysis.Statistics;

/// <summary>Formats quantities for use in sentences.</summary>
internal static class Quantities
{
    private static readonly string[] s_units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    internal static string Bytes(long bytes)
    {
        int unit = bytes < 1024 ? 0 : (int)(long.Log2(bytes) / 10);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unit):0.#} {s_units[unit]}");
    }

    internal static string Duration(long micros) => FormattableString.Invariant(micros switch
    {
        < 1_000_000 => (FormattableString)$"{micros / 1e3:0} ms",
        < 120_000_000 => $"{micros / 1e6:0.#} s",
        < 7_200_000_000 => $"{micros / 60e6:0.#} min",
        _ => $"{micros / 3600e6:0.#} h",
    });

    internal static string Times(double ratio) => string.Create(CultureInfo.InvariantCulture, $"{ratio:0.#} times");

    internal static string Count(int count, string singular, string? plural = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {(count == 1 ? singular : plural ?? singular + "s")}");

    internal static string Activities(int count) => Count(count, "activity", "activities");
}
