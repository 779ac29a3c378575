using System.Globalization;
using System.Text.RegularExpressions;
using CsvHelper;
using CsvHelper.Configuration;

namespace Swarm.Sdk.Sheets;

/// <summary>Reads a sample sheet as spreadsheets and editors save it (docs/authors/sample-sheets.md).</summary>
internal sealed partial class SheetReader(string name)
{
    /// <summary>The maximum file size.</summary>
    internal const int MaxBytes = 64 << 20;

    internal const int MaxRows = 1_000_000;

    internal const int MaxColumns = 16_384;

    private const int MaxHeaderLine = 100;

    private static readonly char[] s_delimiters = ['\t', ',', ';'];
    private static readonly char[] s_blanks = [' ', '\t', '\n', '\u00A0', '\u202F', '\u200B', '\uFEFF', '\u001A'];

    /// <summary>Reads a file.</summary>
    /// <param name="path">The full path.</param>
    /// <param name="name">The path as the user wrote it, for error messages.</param>
    /// <param name="section">The section of an Illumina sheet; null for that of its samples.</param>
    /// <exception cref="SwarmException">The file cannot be read, or is malformed.</exception>
    internal static SampleSheet Read(string path, string name, string? section = null)
    {
        SheetReader reader = new(name);
        return reader.Parse(reader.TextOf(path), section, Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/");
    }

    private string TextOf(string path)
    {
        try
        {
            using FileStream file = File.OpenRead(path);
            return TextDecoding.Read(file, MaxBytes);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Refusal($"does not exist at '{Printable.Of(path, 300)}'",
                "A relative path starts at the folder of the campaign file");
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw Refusal($"cannot be read ({unreadable.Message.TrimEnd('.')})", "Name a readable file");
        }
        catch (FormatException unusable)
        {
            throw Refusal(unusable.Message, $"Save it as CSV or TSV, in parts of at most {MaxBytes >> 20} MiB");
        }
    }

    private SampleSheet Parse(string text, string? section, string folder)
    {
        Range table = SheetSections.TableIn(text, section, Refusal);
        int linesAbove = text.AsSpan(0, table.Start.Value).Count('\n');
        text = text[table];
        (int start, int skippedLines, char delimiter) = FindHeader(text);
        List<(int Line, string[] Cells)> rows = Records(text[start..], linesAbove + skippedLines, delimiter);
        if (rows.Count < 2)
        {
            throw Refusal(
                rows.Count > 0 ? "has no row below its header"
                    : table.Equals(Range.All) ? "is empty" : $"has an empty section in line {linesAbove + 1}",
                "Write the names of the columns in the first row, and one sample in each further row");
        }

        // A spreadsheet pads a title above the table to the table's width.
        int first = rows.FindIndex(row => row.Cells.Count(cell => cell.Length > 0) > 1);
        first = first > 0 && first < rows.Count - 1 && rows[first].Cells.All(cell => !IsNumber(cell))
            && rows.Take(first).All(row => row.Cells is [{ Length: > 0 }, _, ..]) ? first : 0;
        (int headerLine, string[] header) = rows[first];
        header = header[..(Array.FindLastIndex(header, column => column.Length > 0) + 1)];
        if (header.Where(column => column.Length > 0).CountBy(column => column).FirstOrDefault(one => one.Value > 1)
            .Key is { } twice)
        {
            throw Refusal(
                $"has the column '{Printable.Of(twice, 60)}' twice in line {headerLine}", "Rename one of them");
        }

        rows.RemoveRange(0, first + 1);
        foreach ((int line, string[] cells) in rows)
        {
            if (cells.Length < header.Length || cells.Skip(header.Length).Any(cell => cell.Length > 0))
            {
                throw Refusal(
                    $"has {cells.Length} value(s) in line {line}, but {header.Length} column(s) in line {headerLine}",
                    SheetChecks.IsDashes(cells) ? "Remove this line of dashes"
                    : cells.Length < header.Length
                        ? $"Add the value for '{Printable.Of(header[cells.Length], 60)}', or a {Describe(delimiter)} "
                            + "for each empty one"
                        : "Name every column, and put double quotes around a value that contains a "
                            + $"{Describe(delimiter)}");
            }
        }

        return new SampleSheet(name, folder, header, rows);
    }

    // The header is the first line that is not blank, a comment or Excel's "sep=" line; it decides the delimiter.
    private (int Start, int SkippedLines, char Delimiter) FindHeader(string text)
    {
        char? declared = null;
        char byExtension = Path.GetExtension(name).ToUpperInvariant() is ".TSV" or ".TAB" or ".TXT" ? '\t' : ',';
        int start = 0;
        for (int skipped = 0; skipped < MaxHeaderLine && start < text.Length; skipped++)
        {
            int end = text.IndexOf('\n', start) is >= 0 and var found ? found : text.Length;
            string line = text[start..end];
            string unquoted = Quoted().Replace(line, "");
            if (Separator().Match(line) is { Success: true } separator)
            {
                declared = separator.Groups[1].Value[0];
            }
            else if (line.Trim(s_blanks).Length > 0 && !IsComment(line, unquoted.IndexOfAny(s_delimiters) >= 0))
            {
                char likely = unquoted.Trim(s_blanks).Contains('\t') && !unquoted.Contains(",\t") ? '\t'
                    : s_delimiters.MaxBy(delimiter => unquoted.AsSpan().Count(delimiter));
                return (start, skipped, declared ?? (unquoted.Contains(likely) ? likely : byExtension));
            }

            start = end + 1;
        }

        return (0, 0, declared ?? byExtension);
    }

    private List<(int Line, string[] Cells)> Records(string text, int skippedLines, char delimiter)
    {
        string? malformed = null;
        CsvConfiguration configuration = new(CultureInfo.InvariantCulture)
        {
            Delimiter = delimiter.ToString(),
            IgnoreBlankLines = false,
            TrimOptions = TrimOptions.Trim,
            WhiteSpaceChars = [' '],

            // A quote inside an unquoted value, as in 5" disk, is text.
            BadDataFound = bad => malformed = bad.Field.TrimStart(' ').StartsWith('"') ? bad.Field : malformed,
        };
        using StringReader reader = new(text);
        using CsvParser parser = new(reader, configuration);
        List<(int Line, string[] Cells)> rows = [];
        for (int line = skippedLines + 1; parser.Read(); line += parser.RawRecord.AsSpan().Count('\n'))
        {
            if (parser.Count > MaxColumns || rows.Count > MaxRows)
            {
                throw Refusal($"has more than {MaxRows} rows or {MaxColumns} columns", "Split it");
            }

            string[] cells = [.. parser.Record!.Select(cell => cell.Trim(s_blanks))];
            if (rows.Count > 0 && IsComment(parser.RawRecord, rows[0].Cells.Length <= cells.Length)
                && !parser.RawRecord.AsSpan().TrimEnd().Contains('\n'))
            {
                malformed = null;
            }
            else if (malformed is not null)
            {
                throw Refusal(
                    $"has a double quote in line {line} that is not closed at the end of its value",
                    "Close it, and write a quote inside a value twice");
            }
            else if (cells.Any(cell => cell.Length > 0))
            {
                rows.Add((line, cells));
            }
        }

        return rows;
    }

    // "#SampleID" is a header and "#1" a sample, if the line has the cells for that.
    private static bool IsComment(string line, bool hasCells) =>
        line.StartsWith('#') && (!hasCells || line.Length == 1 || line[1] is ' ' or '#' or '\n');

    private static bool IsNumber(string cell) => double.TryParse(cell, CultureInfo.InvariantCulture, out _);

    private static string Describe(char delimiter) =>
        delimiter switch { '\t' => "tab", ',' => "comma", ';' => "semicolon", _ => $"'{delimiter}'" };

    private SwarmException Refusal(string what, string remedy) =>
        new(ErrorCode.CampaignInvalid, $"The sample sheet '{Printable.Of(name)}' {what}. {remedy}.");

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();

    [GeneratedRegex("^\"?sep=([,;|\t])\"?[,; ]*$", RegexOptions.IgnoreCase)]
    private static partial Regex Separator();
}
