using System.Text;
using CsvHelper;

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
        using CsvReader reader = Open(text, trims: true);
        while (reader.Read())
        {
            // The caller refuses a record that is too wide, so the rest of it is not copied.
            IEnumerable<int> columns = Enumerable.Range(0, Math.Min(reader.FieldCount, SheetReader.MaxColumns + 1));
            string[] cells = [.. columns.Select(i => reader.GetString(i).Trim(Blanks))];
            int line = firstLine + (int)reader.LineNumber - 1;
            yield return (
                new SheetRecord(line, cells, Encoding.UTF8.GetString(reader.RawRecord)),
                HasQuotes && columns.Any(i => IsMalformed(reader.GetRawSpan(i).Trim((byte)' '))));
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

        using CsvReader reader = Open(record.Text, trims: false);
        return reader.Read() && reader.FieldCount == record.Cells.Length && reader.GetString(column) is var value
            && value.Trim(Blanks) == record.Cells[column] ? value : record.Cells[column];
    }

    // A quote inside an unquoted value, as in 5" disk, is text. The reader reports only the first problem of a record,
    // so such a quote would hide a later one that is never closed.
    private static bool IsMalformed(ReadOnlySpan<byte> field) => field is [(byte)'"', ..]
        && (field is not [_, .. var inner, (byte)'"'] || inner.Count((byte)'"') != 2 * inner.Count("\"\""u8));

    private CsvReader Open(string text, bool trims) => CsvReader.FromText(
        text,
        new CsvReaderOptions
        {
            Separator = Delimiter,
            Mode = HasQuotes ? CsvMode.Rfc4180 : CsvMode.NoEscape,
            HasHeader = false,
            SkipEmptyLines = false,
            TrackLineNumbers = true,
            TrimWhitespace = trims,
            WhitespaceCharacters = " ",
        });
}
