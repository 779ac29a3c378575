namespace Swarm.Cli.Output;

/// <summary>
/// Lays out a grid with one line for each row. To fit a width it shortens ids and times, drops empty and lesser
/// columns, and cuts long texts, in that order.
/// </summary>
internal sealed class TableLayout
{
    private const string Gap = "  ";
    private const int MaxNamedRows = 3;

    // A text is cut to less than this only if nothing else can be dropped.
    private const int NameWidth = 32;
    private const int TextColumnWidth = 20;
    private const int LeastWidth = 8;

    private readonly Grid _grid;
    private readonly List<Shown> _columns;

    /// <summary>Lays out the columns that have a heading.</summary>
    /// <param name="grid">The table.</param>
    /// <param name="width">The terminal's width; null for a pipe, which gets every value in full.</param>
    internal TableLayout(Grid grid, int? width)
    {
        _grid = grid.WithVisibleColumns();
        _columns = [.. _grid.Heads.Select((_, i) => ColumnOf(i, cell => cell.Text))];
        if (width is { } room && Total(column => column.Width) > room)
        {
            _columns = [.. _columns.Select(Shorten)];
            Drop(room);
            Narrow(room);
        }
    }

    /// <summary>The heading and then the rows, each as its padded cells.</summary>
    internal IEnumerable<(string Text, Tone Tone)[]> Lines => Enumerable.Range(0, _grid.Rows.Count + 1).Select(LineOf);

    /// <summary>The essential texts that the rows do not show in full, each once and after its rows.</summary>
    internal IEnumerable<(string Text, Tone Tone)> Notes =>
        from row in _grid.Rows
        from cell in row.Index()
        where cell.Item.IsEssential
            && TextWidth.Of(cell.Item.Text) > (_columns.Find(column => column.Index == cell.Index)?.Width ?? 0)
        group row[0].Text by (cell.Item.Text, cell.Item.Tone) into same
        let more = same.Count() > MaxNamedRows ? $" and {same.Count() - MaxNamedRows} more" : ""
        select ($"{string.Join(", ", same.Take(MaxNamedRows))}{more}: {same.Key.Text}", same.Key.Tone);

    private Shown ColumnOf(int index, Func<Cell, string> text)
    {
        string[] texts =
        [
            _grid.Heads[index].Title.ToUpperInvariant(),
            .. _grid.Rows.Select(row => text(row[index]) is { Length: > 0 } value ? value : "-"),
        ];
        return new Shown(index, texts) { Width = texts.Max(TextWidth.Of) };
    }

    private Shown Shorten(Shown column)
    {
        // Two ids that begin alike stay whole, or neither could be selected.
        HashSet<string?> ambiguous =
        [
            .. _grid.Rows.Select(row => row[column.Index]).Where(cell => cell is { Value: string, Short: not null })
                .DistinctBy(cell => cell.Text).CountBy(cell => cell.Short!)
                .Where(same => same.Value > 1).Select(same => same.Key),
        ];
        return ColumnOf(column.Index, cell => ambiguous.Contains(cell.Short) ? cell.Text : cell.Short ?? cell.Text);
    }

    private void Drop(int room)
    {
        Shown[] candidates =
        [
            .. _columns.Skip(1).Where(column => RankOf(column) != Rank.Whole)
                .OrderBy(column => !IsEmpty(column)).ThenBy(RankOf).ThenByDescending(column => column.Index),
        ];
        Stack<Shown> dropped = [];
        foreach (Shown column in candidates)
        {
            // An empty column or a detail goes before any text is cut, an important one only if cutting does not help.
            Func<Shown, int> needed = IsEmpty(column) || RankOf(column) == Rank.Low ? one => one.Width
                : RankOf(column) == Rank.High ? Least : Comfortable;
            if (Total(needed) > room)
            {
                _columns.Remove(column);
                dropped.Push(column);
            }
        }

        // A wide column may have left room for a narrow one that was dropped before it.
        foreach (Shown column in dropped.Where(column => !IsEmpty(column)))
        {
            if (Total(one => one.Width) + Gap.Length + column.Width <= room)
            {
                _columns.Add(column);
            }
        }

        _columns.Sort((first, second) => first.Index - second.Index);
    }

    private void Narrow(int room)
    {
        foreach (Func<Shown, int> floor in (Func<Shown, int>[])[Comfortable, Least])
        {
            while (Total(column => column.Width) > room
                && _columns.Where(column => column.Width > floor(column)).MaxBy(column => column.Width) is { } widest)
            {
                widest.Width--;
            }
        }
    }

    private (string Text, Tone Tone)[] LineOf(int line) =>
    [
        .. _columns.Select(column =>
        {
            string text = column.Texts[line];
            text = text.Contains(' ', StringComparison.Ordinal)
                ? TextWidth.CutEnd(text, column.Width) : TextWidth.CutMiddle(text, column.Width);
            string padding = new(' ', column.Width - TextWidth.Of(text));
            bool isLast = column == _columns[^1];
            string padded = _grid.Heads[column.Index].IsNumber ? padding + text : text + padding;
            return (isLast ? padded.TrimEnd() : padded + Gap,
                line == 0 ? Tone.Faint : _grid.Rows[line - 1][column.Index].Tone);
        }),
    ];

    private int Total(Func<Shown, int> width) => _columns.Sum(column => width(column) + Gap.Length) - Gap.Length;

    private Rank RankOf(Shown column) => _grid.Heads[column.Index].Rank;

    private bool IsEmpty(Shown column) => _grid.Rows.Count > 0 && column.Texts.Skip(1).All(text => text == "-");

    private int Comfortable(Shown column) => CutTo(column, column.Index == 0 ? NameWidth : TextColumnWidth);

    private int Least(Shown column) => CutTo(column, column.Index == 0 ? TextColumnWidth : LeastWidth);

    private int CutTo(Shown column, int width) => _grid.Heads[column.Index].IsNumber || RankOf(column) == Rank.Whole
        ? column.Width : Math.Min(column.Width, width);

    // The first text is the heading.
    private sealed class Shown(int index, string[] texts)
    {
        internal int Index => index;

        internal string[] Texts => texts;

        internal int Width { get; set; }
    }
}
