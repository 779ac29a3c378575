using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Sheets;

/// <summary>Reads a sample sheet as spreadsheets and editors save it (docs/reference/sdk.md).</summary>
internal sealed partial class SheetReader(string name)
{
    /// <summary>The maximum file size.</summary>
    internal const int MaxBytes = 64 << 20;

    internal const int MaxRows = 1_000_000;

    internal const int MaxColumns = 16_384;

    private static readonly char[] s_delimiters = ['\t', ',', ';'];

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
            throw Refusal(
                unusable.Message,
                $"Save it as UTF-8, which Excel calls 'CSV UTF-8', in parts of at most {MaxBytes >> 20} MiB");
        }
    }

    private SampleSheet Parse(string text, string? section, string folder)
    {
        (Range range, string? heading) = SheetSections.TableIn(text, section, Refusal);
        int firstLine = text.AsSpan(0, range.Start.Value).Count('\n') + 1;
        text = text[range];
        (int start, char[] delimiters) = FindHeader(text);
        SwarmException? firstRefusal = null;
        foreach (SheetDialect dialect in delimiters.SelectMany(delimiter => DialectsOf(text[start..], delimiter)))
        {
            try
            {
                List<int> comments = [];
                List<SheetRecord> rows =
                    Records(text[start..], firstLine + text.AsSpan(0, start).Count('\n'), dialect, comments);
                SheetTable table = rows.Count == 0
                    ? throw NoRows(heading is null ? "is empty" : $"has an empty section in line {firstLine}")
                    : SheetSections.HoldsSettings(heading) ? SheetSections.SettingsOf(heading, rows, dialect)
                    : TableOf(rows, dialect);
                bool hasPreamble = text.AsSpan(0, start).Contains('#') || table.Titles.Count > 0;
                return new SampleSheet(
                    name, folder, table with { DoubtfulComments = comments, HasPreamble = hasPreamble });
            }
            catch (SwarmException refusal)
            {
                firstRefusal ??= refusal;
            }
        }

        throw firstRefusal!;
    }

    // Standard TSV has no quoting, but spreadsheets and R write it. If each line has all its tabs, each line is a
    // record, so a quote that would join lines or values is text.
    private static IEnumerable<SheetDialect> DialectsOf(string text, char delimiter)
    {
        SheetDialect quoted = new(delimiter);
        if (delimiter != '\t' || !text.Contains('"'))
        {
            return [quoted];
        }

        bool joinsValues = quoted.Split(text, 1).Any(one =>
            one.Record.Text.Contains('\n') || one.Record.Text.AsSpan().Count('\t') >= one.Record.Cells.Length);
        SheetDialect standard = quoted with { HasQuotes = false };
        return joinsValues && text.Contains('\t') ? [standard, quoted] : [quoted, standard];
    }

    private SheetTable TableOf(List<SheetRecord> rows, SheetDialect dialect)
    {
        // A spreadsheet pads a title above the table to the table's width.
        int first = rows.FindIndex(row => row.Cells.Count(cell => cell.Length > 0) > 1);
        first = first > 0 && first < rows.Count - 1 && rows[first].Cells.All(cell => !IsNumber(cell))
            && rows.Take(first).All(row => row.Cells is [{ Length: > 0 }, _, ..]) ? first : 0;
        (int headerLine, string[] header, _) = rows[first];
        int named = WidthOf(header);
        foreach ((int line, string[] cells, _) in rows.Skip(first + 1))
        {
            // A value under an empty name is valid. In a row of another length than the header, it was shifted.
            if (cells.Length < named || (WidthOf(cells) > named && cells.Length != header.Length))
            {
                string tooMany =
                    $"name every column, and put double quotes around a value that contains a {dialect.Name}";
                throw Refusal(
                    $"has {cells.Length} value(s) in line {line}, but {named} column(s) in line {headerLine}",
                    SheetChecks.IsDashes(cells) ? "Remove this line of dashes"
                    : header.Length == 1 && line == rows[1].Line
                        ? $"Remove line {headerLine} if it is a title or a code fence, or else name every column"
                    : rows.Skip(first + 1).All(row => row.Cells.Length == header.Length + 1)
                        ? $"If each row begins with a row name, as R writes them, put a {dialect.Name} at the start "
                            + $"of line {headerLine}, or write it with row.names = FALSE. Otherwise {tooMany}"
                    : cells.Length < named
                        ? $"Add the value for '{Printable.Of(header[cells.Length], 60)}', or a {dialect.Name} "
                            + "for each empty one"
                        : char.ToUpperInvariant(tooMany[0]) + tooMany[1..]);
            }
        }

        // A note beside the table is no sample.
        SheetRecord[] samples =
            [.. rows.Skip(first + 1).Where(row => header.Zip(row.Cells).Any(one => one is ([_, ..], [_, ..])))];
        return samples.Length == 0 ? throw NoRows("has no row below its header")
            : new SheetTable(dialect, rows[first], samples) { Titles = rows[..first] };
    }

    // The header is the first line that is not blank, a comment or Excel's "sep=" line. Its likeliest delimiter comes
    // first, and then the one that the standard of the file's extension defines.
    private (int Start, char[] Delimiters) FindHeader(string text)
    {
        char? declared = null;
        string extension = Path.GetExtension(name).ToUpperInvariant();
        char standard = extension is ".TSV" or ".TAB" or ".TXT" ? '\t' : ',';
        for (int start = 0, end; start < text.Length; start = end + 1)
        {
            string line = LineAt(text, start);
            end = start + line.Length;
            string unquoted = Quoted().Replace(line, "");
            if (Separator().Match(line) is { Success: true } separator)
            {
                declared = separator.Groups[1].Value[0];
            }
            else if (line.Trim(SheetDialect.Blanks).Length > 0)
            {
                char likely = unquoted.Trim(SheetDialect.Blanks).Contains('\t') && !unquoted.Contains(",\t") ? '\t'
                    : s_delimiters.MaxBy(delimiter => unquoted.AsSpan().Count(delimiter));
                if (!IsComment(line, unquoted.Contains(likely)) || NamesColumns(line, LineAt(text, end + 1), likely))
                {
                    bool fitsStandard = likely != standard && (line.Contains(standard) || extension == ".TSV");
                    return (start, declared is not null || !unquoted.Contains(likely) ? [declared ?? standard]
                        : fitsStandard ? [likely, standard] : [likely]);
                }
            }
        }

        return (0, [declared ?? standard]);
    }

    private List<SheetRecord> Records(string text, int firstLine, SheetDialect dialect, List<int> doubtfulComments)
    {
        List<SheetRecord> rows = [];
        foreach ((SheetRecord record, bool isMalformed) in dialect.Split(text, firstLine))
        {
            if (record.Cells.Length > MaxColumns || rows.Count > MaxRows)
            {
                throw Refusal($"has more than {MaxRows} rows or {MaxColumns} columns", "Split it");
            }

            if (rows.Count > 0 && IsComment(record.Text, rows[0].Cells.Length <= record.Cells.Length)
                && !record.Text.AsSpan().TrimEnd().Contains('\n'))
            {
                if (record.Cells.Length == rows[0].Cells.Length && WidthOf(record.Cells) > 1 && record.Text[1] != '#')
                {
                    doubtfulComments.Add(record.Line);
                }
            }
            else if (isMalformed)
            {
                throw Refusal(
                    $"has a double quote in line {record.Line} that is not closed at the end of its value",
                    "Close it, and write a quote inside a value twice");
            }
            else if (WidthOf(record.Cells) > 0)
            {
                rows.Add(record);
            }
        }

        return rows;
    }

    // "#SampleID" is a header and "#1" a sample, if the line has the cells for that.
    private static bool IsComment(string line, bool hasCells) =>
        line.StartsWith('#') && (!hasCells || line.Length == 1 || line[1] is ' ' or '#');

    // "# of reads,sample" is a header and no comment if it is not punctuated like a sentence, and stands above numbers.
    private static bool NamesColumns(string line, string next, char delimiter) =>
        line.StartsWith("# ", StringComparison.Ordinal) && !next.StartsWith('#')
        && line.Split(delimiter) is { Length: > 1 } names && next.Split(delimiter) is var values
        && names.Length == values.Length && values.Any(IsNumber)
        && names.All(one => one is [not ' ', ..] && !IsNumber(one));

    private static string LineAt(string text, int start) => start >= text.Length ? ""
        : text[start..(text.IndexOf('\n', start) is >= 0 and var end ? end : text.Length)];

    private static int WidthOf(string[] cells) => Array.FindLastIndex(cells, cell => cell.Length > 0) + 1;

    private static bool IsNumber(string cell) => double.TryParse(cell, CultureInfo.InvariantCulture, out _);

    private SwarmException NoRows(string what) =>
        Refusal(what, "Write the names of the columns in the first row, and one sample in each further row");

    private SwarmException Refusal(string what, string remedy) =>
        new(ErrorCode.CampaignInvalid, $"The sample sheet '{Printable.Of(name)}' {what}. {remedy}.");

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();

    [GeneratedRegex("^\"?sep=([,;|\t])\"?[,; ]*$", RegexOptions.IgnoreCase)]
    private static partial Regex Separator();
}
