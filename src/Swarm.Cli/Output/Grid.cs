namespace Swarm.Cli.Output;

/// <summary>A table of cells.</summary>
/// <param name="Heads">The key, heading, alignment and rank of each column.</param>
/// <param name="Rows">The cells.</param>
internal sealed record Grid(
    IReadOnlyList<(string Key, string Title, bool IsNumber, Rank Rank)> Heads, IReadOnlyList<Cell[]> Rows)
{
    /// <summary>Builds a grid with one row for each item.</summary>
    internal static Grid Of<T>(IEnumerable<T> rows, params Column<T>[] columns) => new(
        [.. columns.Select(column => (column.Key, column.Title, column.IsNumber, column.Rank))],
        [.. rows.Select(row => columns.Select(column => column.Cell(row)).ToArray())]);

    /// <summary>The columns that have a heading.</summary>
    internal Grid WithVisibleColumns()
    {
        int[] shown = [.. Enumerable.Range(0, Heads.Count).Where(i => Heads[i].Title.Length > 0)];
        return shown.Length == Heads.Count ? this : new Grid(
            [.. shown.Select(i => Heads[i])],
            [.. Rows.Select(row => shown.Select(i => row[i]).ToArray())]);
    }
}
