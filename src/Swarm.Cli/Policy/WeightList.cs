using System.Globalization;
using Swarm.Model;

namespace Swarm.Cli.Policy;

/// <summary>The text form of the weights, such as <c>makespan=3,waiting=1</c>.</summary>
internal static class WeightList
{
    private const int MaxWeight = 1000;

    /// <summary>The objectives, in the order of the weights.</summary>
    internal static IReadOnlyList<string> Names { get; } =
        ["makespan", "utilisation", "throughput", "waiting", "fairness"];

    /// <summary>The weights in thousandths. An objective that is not named gets 0.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    internal static int[] Parse(string text)
    {
        Dictionary<string, int> weights = [];
        foreach (string pair in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = pair.Split('=', 2, StringSplitOptions.TrimEntries);
            string name = parts[0].ToLowerInvariant().Replace("utilization", "utilisation", StringComparison.Ordinal);
            if (!Names.Contains(name))
            {
                throw new FormatException(
                    $"'{Printable.Of(parts[0], 40)}' is not an objective: choose from {string.Join(", ", Names)}.");
            }

            if (parts is not [_, var number]
                || !decimal.TryParse(
                    number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal weight)
                || weight is > MaxWeight or (> 0 and < 0.001m))
            {
                throw new FormatException(
                    $"'{Printable.Of(pair, 40)}' is not a weight: write {name}=NUMBER, with 0 or 0.001 to "
                    + $"{MaxWeight}.");
            }

            if (!weights.TryAdd(name, (int)Math.Round(weight * 1000)))
            {
                throw new FormatException($"--weights names {name} twice: keep one.");
            }
        }

        return weights.Values.Any(weight => weight > 0) ? [.. Names.Select(name => weights.GetValueOrDefault(name))]
            : throw new FormatException("--weights needs a weight above 0, as in makespan=3,waiting=1.");
    }

    /// <summary>The text that gives these weights.</summary>
    internal static string Format(IReadOnlyList<int> weights) => string.Join(
        ',',
        Names.Zip(weights, (name, weight) => string.Create(CultureInfo.InvariantCulture, $"{name}={weight / 1e3}")));
}
