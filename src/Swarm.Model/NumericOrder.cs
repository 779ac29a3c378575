using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>Orders names so that <c>part2</c> comes before <c>part10</c>, in every locale.</summary>
internal static partial class NumericOrder
{
    private const int Width = 20;

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number { get; }

    internal static IEnumerable<string> Of(IEnumerable<string> names) => names
        .OrderBy(name => Number.Replace(name, number => number.Value.PadLeft(Width, '0')), StringComparer.Ordinal)
        .ThenBy(name => name, StringComparer.Ordinal);
}
