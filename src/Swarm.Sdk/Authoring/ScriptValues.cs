using System.Globalization;

namespace Swarm.Sdk.Authoring;

/// <summary>Writes numbers and times so that <c>bc</c>, <c>sort -n</c> and <c>sleep</c> read them alike.</summary>
internal static class ScriptValues
{
    private static readonly CultureInfo s_invariant = CultureInfo.InvariantCulture;

    /// <summary>A value in its author's format. Without one, a number has no exponent and a time is seconds.</summary>
    internal static string TextOf(IFormattable value, string? format) => (value, format) switch
    {
        (double or float or Half, null) => WithoutExponent(value.ToString(null, s_invariant)),
        (TimeSpan time, null) => ((decimal)time.Ticks / TimeSpan.TicksPerSecond).ToString(s_invariant),
        _ => value.ToString(format, s_invariant),
    };

    // The fixed-point formats either round, or print the binary fraction's error.
    private static string WithoutExponent(string number)
    {
        if (number.Split('E') is not [var mantissa, var exponent])
        {
            return number;
        }

        string digits = string.Concat(mantissa.Where(char.IsAsciiDigit));
        int point = int.Parse(exponent, s_invariant) + 1;
        return (number[0] == '-' ? "-" : "") + (point <= 0 ? $"0.{new string('0', -point)}{digits}"
            : point < digits.Length ? digits.Insert(point, ".") : digits.PadRight(point, '0'));
    }
}
