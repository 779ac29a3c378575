using System.Globalization;

namespace Swarm.Model;

/// <summary>Writes sizes for people.</summary>
internal static class ByteSizes
{
    private static readonly string[] s_units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    /// <summary>A size, such as <c>1.5 MiB</c>.</summary>
    internal static string Format(long sizeBytes)
    {
        int unit = Math.Min(s_units.Length - 1, (int)long.Log2(Math.Max(1, sizeBytes)) / 10);
        return string.Create(
            CultureInfo.InvariantCulture, $"{Math.Round(sizeBytes / Math.Pow(1024, unit), 1)} {s_units[unit]}");
    }
}
