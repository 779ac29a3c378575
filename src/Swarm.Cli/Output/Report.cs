namespace Swarm.Cli.Output;

/// <summary>A command's result, independent of the output format.</summary>
internal sealed class Report
{
    private readonly List<ReportPart> _parts = [];

    internal IReadOnlyList<ReportPart> Parts => _parts;

    /// <summary>The grid, if the result is just a list.</summary>
    internal Grid? List { get; private init; }

    /// <summary>What <c>--output quiet</c> prints: the ids.</summary>
    internal IReadOnlyList<string> Quiet { get; private set; } = [];

    /// <summary>A result that is a list; the first column holds the ids.</summary>
    internal static Report OfList(Grid grid) => new()
    {
        List = grid,
        Quiet = [.. grid.Rows.Select(row => row[0].Value?.ToString() ?? "")],
    };

    /// <summary>Sets the lines that <c>--output quiet</c> prints.</summary>
    internal Report WithQuiet(params IEnumerable<string> lines)
    {
        Quiet = [.. lines];
        return this;
    }

    /// <summary>Adds a value.</summary>
    internal Report Field(string key, string label, Cell cell)
    {
        _parts.Add(new ReportPart.Field(key, label, cell));
        return this;
    }

    /// <summary>Adds a string. If it is empty, tables omit it; JSON always includes it.</summary>
    internal Report Field(string key, string label, string text) => Field(key, label, Cell.Of(text));

    /// <summary>Adds what some columns give for one item. A column without a title is only for JSON.</summary>
    internal Report Fields<T>(T item, IEnumerable<Column<T>> columns) => columns.Aggregate(
        this,
        (report, column) => report.Field(
            column.Key, column.Title, column.Title.Length > 0 ? column.Cell(item) : new(column.Cell(item).Value, "")));

    /// <summary>Removes some values.</summary>
    internal Report Without(params string[] keys)
    {
        _parts.RemoveAll(part => part is ReportPart.Field field && keys.Contains(field.Key));
        return this;
    }

    /// <summary>Adds a table.</summary>
    internal Report Table(string key, string title, Grid grid)
    {
        _parts.Add(new ReportPart.Table(key, title, grid));
        return this;
    }

    /// <summary>Adds lines of text. Without a key, JSON omits them.</summary>
    internal Report Lines(string key, string title, IReadOnlyList<string> text, Tone tone = Tone.Plain)
    {
        _parts.Add(new ReportPart.Lines(key, title, text, tone));
        return this;
    }
}
