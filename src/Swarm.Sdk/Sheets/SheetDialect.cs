using System.Globalization;
using CsvHelper;
using CsvHelper.Configuration;

namespace Swarm.Sdk.Sheets;

/// <summary>How the text of a sheet is split into records and values.</summary>
/// <param name="Delimiter">The character between values.</param>
/// <param name="HasQuotes">Whether double quotes enclose values, as in CSV. In standard TSV they are text.</param>
internal sealed record SheetDialect(char Delimiter, bool HasQuotes = true)
{
    /// <summary>What is removed around a value.</summary>
    internal static char[] Blanks { get; } = [' ', '\t', '\n', '\u00A0', '\u202F', '\u200B', '\uFEFF', '\u001A'];

    /// <summary>The delimiter's name in a message.</summary>
    internal string Name =>
        Delimiter switch { '\t' => "tab", ',' => "comma", ';' => "semicolon", _ => $"'{Delimiter}'" };

    /// <summary>The records of a text, each with whether one of its quotes does not close its value.</summary>
    internal IEnumerable<(SheetRecord Record, bool IsMalformed)> Split(string text, int firstLine)
    {
        bool isMalformed = false;

        // A quote inside an unquoted value, as in 5" disk, is text.
        using CsvParser parser = Open(
            text, TrimOptions.Trim, bad => isMalformed |= HasQuotes && bad.Field.TrimStart(' ').StartsWith('"'));
        for (int line = firstLine; parser.Read(); line += parser.RawRecord.AsSpan().Count('\n'))
        {
            // The caller refuses a record that is too wide, so the rest of it is not copied.
            int count = Math.Min(parser.Count, SheetReader.MaxColumns + 1);
            string[] cells = [.. Enumerable.Range(0, count).Select(i => parser[i].Trim(Blanks))];
            yield return (new SheetRecord(line, cells, parser.RawRecord.TrimEnd('\n')), isMalformed);
            isMalformed = false;
        }
    }

    /// <summary>A value as RFC 4180 or standard TSV defines it; the trimmed one if its record is neither.</summary>
    internal string Verbatim(SheetRecord record, int column)
    {
        if (Delimiter == '\t' && !record.Text.Contains('\n') && record.Text.Split('\t') is var fields
            && fields.Length == record.Cells.Length)
        {
            return fields[column];
        }

        using CsvParser parser = Open(record.Text, TrimOptions.None, null);
        return parser.Read() && parser.Count == record.Cells.Length
            && parser[column].Trim(Blanks) == record.Cells[column] ? parser[column] : record.Cells[column];
    }

    private CsvParser Open(string text, TrimOptions trimming, BadDataFound? onBadData) => new(
        new StringReader(text),
        new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = Delimiter.ToString(),
            Mode = HasQuotes ? CsvMode.RFC4180 : CsvMode.NoEscape,
            IgnoreBlankLines = false,
            TrimOptions = trimming,
            WhiteSpaceChars = [' '],
            BadDataFound = onBadData,
        });
}
