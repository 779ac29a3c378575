using System.Collections;

namespace Swarm.Sdk;

/// <summary>The rows of a CSV or TSV file, read by <c>Campaign.ReadSheet</c>. It has at least one row.</summary>
public sealed class SampleSheet : IReadOnlyList<SampleRow>
{
    private readonly Dictionary<string, int> _exact = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _anyCase = new(StringComparer.OrdinalIgnoreCase);
    private readonly SampleRow[] _rows;

    internal SampleSheet(string file, string folder, string[] header, IEnumerable<(int Line, string[] Cells)> rows)
    {
        (FileName, Folder) = (file, folder);
        foreach ((int index, string name) in header.Index().Where(column => column.Item.Length > 0))
        {
            _exact[name] = index;
            _anyCase.TryAdd(name, index);
        }

        Columns = [.. header.Where(name => name.Length > 0)];
        _rows = [.. rows.Select(row => new SampleRow(this, row.Line, row.Cells))];
    }

    /// <summary>The names of the columns, in order. Columns without a name are left out.</summary>
    public IReadOnlyList<string> Columns { get; }

    /// <inheritdoc/>
    public int Count => _rows.Length;

    /// <summary>Its path as the user wrote it.</summary>
    internal string FileName { get; }

    /// <summary>The folder at which the paths in its cells start.</summary>
    internal string Folder { get; }

    /// <inheritdoc/>
    public SampleRow this[int index] => _rows[index];

    /// <summary>Each value of a column with its rows, in the order of their first rows.</summary>
    /// <exception cref="SwarmException">There is no such column, or one of its cells is empty.</exception>
    public IReadOnlyList<(string Value, IReadOnlyList<SampleRow> Rows)> By(string column) =>
        [.. _rows.GroupBy(row => KeyOf(row, column)).Select(same => (same.Key, (IReadOnlyList<SampleRow>)[.. same]))];

    /// <inheritdoc/>
    public IEnumerator<SampleRow> GetEnumerator() => _rows.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal int IndexOf(string column) =>
        _exact.TryGetValue(column, out int index) || _anyCase.TryGetValue(column, out index) ? index
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(FileName)}' has no column '{Printable.Of(column, 60)}'. "
            + (EditDistance.Nearest(column, Columns) is { } meant
                ? $"Did you mean '{Printable.Of(meant, 60)}'?"
                : $"Its columns are: {Printable.Of(string.Join(", ", Columns), 400)}."));

    private string KeyOf(SampleRow row, string column) => row[column] is { Length: > 0 } key
        ? key
        : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            $"The sample sheet '{Printable.Of(FileName)}' has no value in the column '{Printable.Of(column, 60)}' of "
            + $"line {row.Line}, by which its rows are grouped. Fill it in, or remove the line.");
}
