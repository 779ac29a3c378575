using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Sheets;

/// <summary>Finds signs that a sheet is not the intended one, or has a row that is no sample.</summary>
internal static partial class SheetChecks
{
    private const int MaxNamedLines = 5;

    /// <summary>Warnings about rows that look like comments, dashes, units or totals, and the reverse.</summary>
    internal static IEnumerable<string> WarningsFor(SampleSheet sheet)
    {
        if (sheet.Where(row => row.Cells[0].StartsWith('#')).ToArray() is [_, ..] comments)
        {
            yield return WarningFor(sheet, "starts with '#'", comments);
        }

        if (sheet.Table.DoubtfulComments is [int line, ..] skipped)
        {
            yield return $"line {line} of the sheet '{Printable.Of(sheet.FileName)}' is skipped as a comment, although "
                + $"it has a value for each column{Others(skipped)}; put the first value of a sample in double quotes, "
                + "and begin a comment with '##'";
        }

        if (sheet.Where(row => IsDashes(row.Cells)).ToArray() is [_, ..] dashes)
        {
            yield return WarningFor(sheet, "holds only blanks and dashes", dashes);
        }

        if (sheet.Count > 1 && IsUnits(sheet))
        {
            yield return WarningFor(sheet, "looks like a row of units", sheet[0]);
        }

        foreach (SampleRow row in sheet.Skip(1).TakeLast(3).Where(row => IsTotals(sheet, row)))
        {
            yield return WarningFor(sheet, "looks like a row of totals", row);
        }
    }

    /// <summary>Whether a row has only blanks and dashes of any kind.</summary>
    internal static bool IsDashes(IEnumerable<string> cells) => cells.All(cell => cell.All(
        c => char.IsWhiteSpace(c) || c == '\u2212' || char.GetUnicodeCategory(c) == UnicodeCategory.DashPunctuation));

    /// <summary>A warning if the current folder has another file at the relative path of a sheet.</summary>
    /// <param name="path">The path as it was given.</param>
    /// <param name="read">The file that was read.</param>
    internal static IEnumerable<string> WarningsForPlace(string path, string read)
    {
        string here = Path.GetFullPath(path);
        return here == Path.GetFullPath(read) || !File.Exists(here) || HaveSameContent(here, read) ? [] :
        [
            $"the sheet '{Printable.Of(path)}' was read from the campaign file's folder, as "
                + $"'{Printable.Of(Path.GetFullPath(read), 300)}', and not from the current folder; for that one give "
                + "its full path, or declare the sheet with campaign.Parameter<UserFile>(...)",
        ];
    }

    private static bool HaveSameContent(string one, string other)
    {
        try
        {
            return new FileInfo(one).Length <= SheetReader.MaxBytes
                && File.ReadAllBytes(one).AsSpan().SequenceEqual(File.ReadAllBytes(other));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string WarningFor(SampleSheet sheet, string what, params SampleRow[] rows) =>
        $"line {rows[0].Line} of the sheet '{Printable.Of(sheet.FileName)}' {what}, and counts as a sample"
        + $"{Others([.. rows.Select(row => row.Line)])}; to leave it out, begin it with '##'";

    private static string Others(IReadOnlyList<int> lines) => lines.Count < 2 ? ""
        : $" (also line {string.Join(", ", lines.Take(1..MaxNamedLines))}"
            + (lines.Count > MaxNamedLines ? $" and {lines.Count - MaxNamedLines} more)" : ")");

    // A unit stands above a column of numbers, and the row has no number itself.
    private static bool IsUnits(SampleSheet sheet) =>
        sheet.Named.All(i => NumberOf(sheet[0].Cells[i]) is null)
        && sheet.Named.Any(i => Unit().IsMatch(sheet[0].Cells[i]) && NumberOf(sheet[1].Cells[i]) is not null);

    private static bool IsTotals(SampleSheet sheet, SampleRow row)
    {
        string label = sheet.Named.Select(i => row.Cells[i]).FirstOrDefault(cell => cell.Length > 0, "");
        return TotalLabel().IsMatch(label)
            || (row == sheet[^1] && sheet.Count > 2 && row.Cells[sheet.Named[0]].Length == 0
                && sheet[0].Cells[sheet.Named[0]].Length > 0 && sheet.Named.Any(i => IsSum(sheet, i)));
    }

    private static bool IsSum(SampleSheet sheet, int column) =>
        NumberOf(sheet[^1].Cells[column]) is { } total and not 0
        && Math.Abs(sheet.SkipLast(1).Sum(row => NumberOf(row.Cells[column]) ?? 0) - total) <= Math.Abs(total) * 1e-6;

    private static double? NumberOf(string cell) =>
        double.TryParse(cell.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        && double.IsFinite(number) ? number : null;

    [GeneratedRegex(
        @"\A(?:(?:grand |sub-?)?totals?|sum|mean|average|summe|gesamt|somme):?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex TotalLabel();

    [GeneratedRegex(
        @"\A(?:[(\[].{1,20}[)\]]|%|°[CF]?|min|h|d|days?|years?|bp|[kKMG]b|reads|counts?|ppm|rpm"
        + @"|[pnuµμmckMG]?(?:[gmlLsMKVAW]|Hz|eV|Pa|mol|Da)(?:/[a-zA-Zµμ]{1,4}[23²³]?)?)\z")]
    private static partial Regex Unit();
}
