using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Sheets;

/// <summary>Finds the table in an Illumina sample sheet, whose sections begin with lines like <c>[Data]</c>.</summary>
internal static partial class SheetSections
{
    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;
    private const int MaxSections = 1000;

    /// <summary>The part of a text that holds the table, with its section's name; all of a plain sheet.</summary>
    /// <param name="text">The text, with '\n' between its lines.</param>
    /// <param name="section">The section to read; null for that of the samples.</param>
    /// <param name="refusal">Makes the error from a problem and its remedy.</param>
    internal static (Range Range, string? Name) TableIn(
        string text, string? section, Func<string, string, SwarmException> refusal)
    {
        Match[] headings = [.. Heading().Matches(text).Take(MaxSections)];
        string[] names = [.. headings.Select(heading => heading.Groups[1].Value)];

        // A plain sheet may have a title, a unit or a value in brackets.
        bool hasSections = names.Length > 0
            && (text.AsSpan(0, headings[0].Index).IsWhiteSpace() || names[0].Equals("Header", AnyCase))
            && names.Any(name => IsTable(name) || name.Equals("Header", AnyCase));
        if (section is null && !hasSections)
        {
            return (Range.All, null);
        }

        string wanted = section?.Trim('[', ']') ?? SamplesAmong(names);
        int[] found = [.. Enumerable.Range(0, names.Length).Where(i => names[i].Equals(wanted, AnyCase))];
        string shown = $"[{Printable.Of(wanted, 60)}]";
        return found switch
        {
            [int i] when i + 1 < names.Length && MayBeRow(text, headings[i], headings[i + 1]) => throw refusal(
                $"has [{Printable.Of(names[i + 1], 60)}] among the rows of {shown}",
                "Remove the brackets if it is a sample, or put an empty line before it if it is a section"),
            [int i] => (EndOf(headings[i])..(i + 1 < headings.Length ? headings[i + 1].Index : text.Length), names[i]),
            [] => throw refusal(
                $"has no section {shown}",
                names.Length == 0 ? "Read it without a section"
                    : "Add it, or choose one of these with ReadSheet(file, section): "
                        + Printable.Of(string.Join(", ", names), 400)),
            _ => throw refusal($"has the section {shown} {found.Length} times", "Put its rows into one section"),
        };
    }

    /// <summary>Whether a section has a key and its value in each line, instead of a header and rows.</summary>
    internal static bool HoldsSettings([NotNullWhen(true)] string? name) =>
        name is not null && IlluminaName().IsMatch(name) && !IsTable(name);

    /// <summary>Such a section as one row with a column for each key. The reads of version 1 have none.</summary>
    internal static SheetTable SettingsOf(string name, List<SheetRecord> lines, SheetDialect dialect)
    {
        if (name.Equals("Reads", AnyCase) && lines.TrueForAll(line => line.Cells[0].All(char.IsAsciiDigit)))
        {
            return new SheetTable(dialect, new SheetRecord(lines[0].Line, [name], ""), lines);
        }

        // A description may have commas without quotes.
        IEnumerable<string> values = lines.Select(line => line.Cells.Skip(2).All(cell => cell.Length == 0)
            ? line.Cells.ElementAtOrDefault(1) ?? ""
            : line.Text[(line.Text.IndexOf(dialect.Delimiter) + 1)..].Trim(dialect.Delimiter, ' '));
        return new SheetTable(
            dialect,
            new SheetRecord(lines[0].Line, [.. lines.Select(line => line.Cells[0])], ""),
            [new SheetRecord(lines[0].Line, [.. values], "")]);
    }

    private static int EndOf(Match heading) => heading.Index + heading.Length;

    // Version 2 has a table for each application. That of BCL Convert lists all samples; the cloud's only annotates.
    private static string SamplesAmong(string[] names) =>
        Array.Find(names, name => name.Equals("Data", AnyCase) || name.Equals("BCLConvert_Data", AnyCase))
        ?? (Array.FindAll(names, name => IsTable(name) && !name.Equals("Cloud_Data", AnyCase)) is [var only]
            ? only : "Data");

    private static bool IsTable(string name) => $"_{name}".EndsWith("_Data", AnyCase);

    // A line without delimiters is no row of a table that has them.
    private static bool MayBeRow(string text, Match table, Match heading) =>
        !IlluminaName().IsMatch(heading.Groups[1].Value)
        && (heading.ValueSpan.ContainsAny(",;\t") || !text.AsSpan(EndOf(table)..heading.Index).ContainsAny(",;\t"))
        && text.AsSpan(0, heading.Index - 1).TrimEnd(" \t\u00A0\",;") is not [.., '\n'];

    [GeneratedRegex("(^|_)(Header|Reads|Manifests|Settings|Data)$", RegexOptions.IgnoreCase)]
    private static partial Regex IlluminaName();

    // A spreadsheet pads the line to the width of the table.
    [GeneratedRegex("""^[\p{Zs}\t"]*\[ *(\w[\w .()/&+:-]{0,80}?) *\][\p{Zs}\t",;]*$""", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
