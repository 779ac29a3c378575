using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>
/// Reads durations as people and Slurm write them. A bare number and <c>A:B</c> are refused, because programs disagree
/// on their units.
/// </summary>
internal static partial class DurationParser
{
    /// <summary>The forms, for error messages.</summary>
    internal const string Forms = "90s, 15m, 1h30m, 7d, 48:00:00 or 2-00:00:00";

    private const int MaxLength = 64;

    /// <summary>Parses a duration; null if the text is invalid.</summary>
    internal static TimeSpan? Read(string text)
    {
        if (text.Length > MaxLength)
        {
            return null;
        }

        if (Clock().Match(text) is { Success: true } clock)
        {
            return Sum(
                (Number(clock.Groups["d"].Value) * 86_400) + (Number(clock.Groups["h"].Value) * 3600)
                + (Number(clock.Groups["m"].Value) * 60) + Number(clock.Groups["s"].Value));
        }

        return Amounts().Match(text) is { Success: true } amounts
            ? Sum(amounts.Groups["n"].Captures.Zip(amounts.Groups["unit"].Captures)
                .Sum(part => Number(part.First.Value) * SecondsOf(part.Second.Value.ToLowerInvariant())))
            : null;
    }

    /// <summary>A duration as a user would type it, such as <c>1h30m</c>.</summary>
    internal static string Write(TimeSpan span)
    {
        if (span < TimeSpan.Zero || span.Ticks % TimeSpan.TicksPerMillisecond != 0)
        {
            return span.ToString("c", CultureInfo.InvariantCulture);
        }

        (int Count, string Unit)[] parts =
            [(span.Days, "d"), (span.Hours, "h"), (span.Minutes, "m"), (span.Seconds, "s"), (span.Milliseconds, "ms")];
        return string.Concat(parts.Where(part => part.Count > 0).DefaultIfEmpty((Count: 0, Unit: "s"))
            .Select(part => part.Count.ToString(CultureInfo.InvariantCulture) + part.Unit));
    }

    private static TimeSpan? Sum(decimal seconds) =>
        seconds < long.MaxValue / TimeSpan.TicksPerSecond
            ? TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond)) : null;

    private static decimal Number(string digits) =>
        digits.Length == 0 ? 0 : decimal.Parse(digits, CultureInfo.InvariantCulture);

    private static decimal SecondsOf(string unit) => unit switch
    {
        "ms" => 0.001m,
        ['s', ..] => 1,
        ['m', ..] => 60,
        ['h', ..] => 3600,
        ['d', ..] => 86_400,
        _ => 7 * 86_400,
    };

    // H:MM:SS with any number of hours, .NET's D.HH:MM:SS, and Slurm's D-HH, D-HH:MM and D-HH:MM:SS.
    [GeneratedRegex(
        @"^(((?<d>[0-9]{1,8})\.)?(?<h>[0-9]{1,6}):(?<m>[0-5]?[0-9]):(?<s>[0-5]?[0-9](\.[0-9]{1,7})?)"
        + @"|(?<d>[0-9]{1,6})-(?<h>[0-9]{1,2})(:(?<m>[0-5]?[0-9])(:(?<s>[0-5]?[0-9]))?)?)\z")]
    private static partial Regex Clock();

    [GeneratedRegex(
        @"^((?<n>[0-9]{1,6}(\.[0-9]{1,6})?) ?(?<unit>ms|s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?) ?)+\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Amounts();
}
