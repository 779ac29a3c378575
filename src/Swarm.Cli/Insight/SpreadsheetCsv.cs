using System.Globalization;
using CsvHelper;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Insight;

/// <summary>Writes a table as CSV in which a spreadsheet evaluates nothing.</summary>
internal static class SpreadsheetCsv
{
    private const string FormulaStarts = "=+-@＝＋－＠";

    internal static void Write(Grid grid, TextWriter target)
    {
        using CsvWriter csv = CsvWriter.Create(target, leaveOpen: true);
        foreach ((string key, _, _, _) in grid.Heads)
        {
            csv.WriteField(key);
        }

        csv.EndRecord();
        foreach (Cell[] row in grid.Rows)
        {
            foreach (Cell cell in row)
            {
                csv.WriteField(
                    cell.Value is string text
                        ? Inert(text) : Convert.ToString(cell.Value, CultureInfo.InvariantCulture),
                    cell.Value is string ? CsvQuoting.Always : CsvQuoting.WhenNeeded);
            }

            csv.EndRecord();
        }
    }

    // A spreadsheet may trim spaces, and in many locales splits at semicolons, ignoring quotes that begin mid-field.
    private static string Inert(string text) => string.Join(
        ';',
        Printable.Of(text, int.MaxValue).Split(';').Select(
            part => part.TrimStart().TrimStart('"') is [var first, ..] && FormulaStarts.Contains(first)
                ? $"'{part}" : part));
}
