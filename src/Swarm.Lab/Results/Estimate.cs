using System.Globalization;

namespace Swarm.Lab.Results;

/// <summary>A mean over seeds.</summary>
/// <param name="Margin">Half the width of its 95 % confidence interval; null for a single run.</param>
/// <param name="Runs">The number of runs that have the value.</param>
internal sealed record Estimate(double Mean, double? Margin, int Runs)
{
    /// <summary>A number with three significant digits and no exponent.</summary>
    internal static string Format(double value) => value.ToString($"F{Decimals(value)}", CultureInfo.InvariantCulture);

    public override string ToString() => Margin is { } margin
        ? $"{Format(Mean)} ± {margin.ToString($"F{Decimals(Mean)}", CultureInfo.InvariantCulture)}"
        : Format(Mean);

    private static int Decimals(double value) =>
        value == 0 ? 0 : Math.Clamp(2 - (int)Math.Floor(Math.Log10(Math.Abs(value) * 1.0005)), 0, 6);
}
