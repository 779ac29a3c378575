using System.Collections;
using System.Collections.Concurrent;
using Swarm.Sdk.Sheets;

namespace Swarm.Sdk;

/// <summary>The rows of a CSV or TSV file, read by <c>Campaign.ReadSheet</c>. It has at least one row.</summary>
public sealed class SampleSheet : IReadOnlyList<SampleRow>
{
    private readonly ConcurrentDictionary<string, int> _asked = new(StringComparer.Ordinal);
    private readonly ILookup<string, int> _anyCase;
    private readonly SampleRow[] _rows;

    internal SampleSheet(string file, string folder, SheetTable table)
    {
        (FileName, Folder, Table) = (file, folder, table);
        Named = [.. Enumerable.Range(0, table.Header.Cells.Length).Where(i => NameOf(i).Length > 0)];
        Columns = [.. Named.Select(NameOf).Distinct()];
        _anyCase = Named.ToLookup(NameOf, StringComparer.OrdinalIgnoreCase);
        _rows = [.. table.Rows.Select(row => new SampleRow(this, row))];
    }

    /// <summary>The names of the columns, in order and each once. Columns without a name are left out.</summary>
    public IReadOnlyList<string> Columns { get; }

    /// <inheritdoc/>
    public int Count => _rows.Length;

    /// <summary>Its path as the user wrote it.</summary>
    internal string FileName { get; }

    /// <summary>The folder at which the paths in its cells start.</summary>
    internal string Folder { get; }

    internal SheetTable Table { get; }

    /// <summary>The positions of the columns that have a name.</summary>
    internal IReadOnlyList<int> Named { get; }

    /// <inheritdoc/>
    public SampleRow this[int index] => _rows[index];

    /// <summary>Each value of a column with its rows, in the order of their first rows.</summary>
    /// <exception cref="SwarmException">There is no such column, or one of its cells is empty.</exception>
    public IReadOnlyList<(string Value, IReadOnlyList<SampleRow> Rows)> By(string column) =>
        [.. _rows.GroupBy(row => KeyOf(row, column)).Select(same => (same.Key, (IReadOnlyList<SampleRow>)[.. same]))];

    /// <inheritdoc/>
    public IEnumerator<SampleRow> GetEnumerator() => _rows.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal string NameOf(int position) => Table.Header.Cells[position];

    internal int IndexOf(string column) => _asked.GetOrAdd(column, static (name, sheet) => sheet.Find(name), this);

    /// <summary>The first of the columns that a name can mean.</summary>
    /// <exception cref="SwarmException">They differ in some row.</exception>
    internal int OneOf(string name, IReadOnlyList<int> columns) =>
        _rows.FirstOrDefault(row => columns.Any(i => row.Cells[i] != row.Cells[columns[0]])) is not { } differing
            ? columns[0]
            : throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The sample sheet '{Printable.Of(FileName)}' has the column '{Printable.Of(name, 60)}' "
                + $"{(columns.Count == 2 ? "twice" : $"{columns.Count} times")}, with different values in line "
                + $"{differing.Line}: "
                + Printable.Of(string.Join(", ", columns.Select(i => $"'{NameOf(i)}' is column {i + 1}")), 400)
                + ". Rename all but one of them.");

    /// <summary>Refuses a title that is asked for as a column: it looks the same as a header with one name.</summary>
    /// <exception cref="SwarmException">There is such a title.</exception>
    internal void RefuseTitle(Func<string, bool> isAskedFor)
    {
        if (Table.Titles.FirstOrDefault(title => isAskedFor(title.Cells[0])) is { } line)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The sample sheet '{Printable.Of(FileName)}' has only the name '{Printable.Of(line.Cells[0], 60)}' in "
                + $"line {line.Line}, so that line looks like a title, and line {Table.Header.Line} like the header. "
                + $"Name the other columns in line {line.Line} too.");
        }
    }

    private int Find(string column)
    {
        int[] alike = [.. _anyCase[column]];
        if (alike.Length > 0)
        {
            return OneOf(column, Array.FindAll(alike, i => NameOf(i) == column) is [_, ..] exact ? exact : alike);
        }

        RefuseTitle(title => title.Equals(column, StringComparison.OrdinalIgnoreCase));
        string preamble = !Table.HasPreamble ? ""
            : $" Line {Table.Header.Line} is its header, because the text above looks like a comment or a title. If "
                + "that is the header, name all its columns, and put a name that starts with '#' in double quotes.";
        throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(FileName)}' has no column '{Printable.Of(column, 60)}'. "
            + (EditDistance.Nearest(column, Columns) is { } meant
                ? $"Did you mean '{Printable.Of(meant, 60)}'?"
                : $"Its columns are: {Printable.Of(string.Join(", ", Columns), 400)}.{preamble}"));
    }

    private string KeyOf(SampleRow row, string column) => row[column] is { Length: > 0 } key
        ? key
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(FileName)}' has no value in the column '{Printable.Of(column, 60)}' of "
            + $"line {row.Line}, by which its rows are grouped. Fill it in, or remove the line.");
}
