namespace Swarm.Sdk.Authoring;

/// <summary>
/// Encodes a map's elements for the plugin option <c>each</c>: a header line with the names, then one line of
/// tab-separated values for each element.
/// </summary>
internal static class ElementGrid
{
    internal const string Option = "each";

    /// <summary>
    /// Forms the Cartesian product of the table and the values. Without a table, the values are the elements.
    /// </summary>
    internal static string Multiply(string? table, string names, IEnumerable<string> values)
    {
        bool isOne = !names.Trim().Contains(' ');
        return Multiply(
            table,
            isOne ? [names.Trim()] : Columns(names).Split('\t'),
            isOne ? [.. values] : [.. values.Where(value => !string.IsNullOrWhiteSpace(value)).Select(Columns)]);
    }

    /// <summary>The same for rows that already have tabs between their values.</summary>
    internal static string Multiply(string? table, string[] columns, string[] added)
    {
        string names = string.Join('\t', columns);
        string[] lines = table?.Split('\n') ?? [];
        lines = lines is [_, .., ""] ? lines[..^1] : lines;
        IEnumerable<string> rows = lines.Length == 0 ? added
            : lines.Skip(1).SelectMany(line => added.Select(value => $"{line}\t{value}"));
        string head = lines.Length == 0 ? names : $"{lines[0]}\t{names}";
        string[] all = [head, .. rows];
        // The parser takes a final line break as a terminator, so an empty last value needs another one.
        return string.Join('\n', all[^1].Length == 0 ? all.Append("") : all);
    }

    /// <summary>What is wrong with a table, and the remedy; null if nothing is.</summary>
    internal static (string What, string Remedy)? ProblemOf(string table)
    {
        string[] lines = (table.EndsWith('\n') ? table[..^1] : table).Split('\n');
        string names = Printable.Of(lines[0].Replace('\t', ' '), 100);
        int tabs = lines[0].AsSpan().Count('\t');
        int uneven = Array.FindIndex(lines, line => line.AsSpan().Count('\t') != tabs);
        return lines.Length == 1
            ? ($"it has no elements: there are no values for '{names}'", "check the list or file that they come from")
            : uneven < 0 ? null
            : ($"its element '{Printable.Of(lines[uneven].Replace('\t', ' '), 100)}' does not have one value for each "
                + $"of '{names}'",
                "correct the row, or use campaign.ReadSheet for values that are empty or contain spaces");
    }

    /// <summary>Whether a value contains a row or column separator.</summary>
    internal static bool ContainsSeparator(string value) => value.AsSpan().ContainsAny('\n', '\t');

    private static string Columns(string text) =>
        string.Join('\t', text.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
