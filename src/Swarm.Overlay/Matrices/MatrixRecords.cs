using System.Text.RegularExpressions;
using CsvHelper;

namespace Swarm.Overlay.Matrices;

/// <summary>Splits the text of a matrix into rows of cells, without comments, titles, empty rows and padding.</summary>
internal sealed partial class MatrixRecords
{
    private const int MaxPreambleLines = 100;

    private static readonly char[] s_delimiters = [';', '\t', ','];

    private readonly string _text;

    internal MatrixRecords(string text)
    {
        _text = text;
        using StringReader reader = new(text);
        string[] head = [.. Enumerable.Range(0, MaxPreambleLines).Select(_ => reader.ReadLine()).OfType<string>()];
        string[] lines = [.. head.Where(line => !line.StartsWith('#') && line.Trim().Length > 0)
            .Select(line => Quoted().Replace(line, "_").Trim(' '))];

        // A title may contain any character, but the delimiter is in most lines.
        Delimiter = head is [var first, ..] && Separator().Match(first) is { Success: true } declared
            ? declared.Groups[1].Value[0]
            : s_delimiters.FirstOrDefault(
                delimiter => 2 * lines.Count(line => line.Contains(delimiter)) >= lines.Length, ' ');
    }

    /// <summary>The character between cells; a space if no other is found.</summary>
    internal char Delimiter { get; }

    /// <summary>The rows that have more than one cell, or whose only cell names a site.</summary>
    /// <param name="isSite">
    /// Whether a text is the name of a column; asked only after the header has been returned.
    /// </param>
    internal IEnumerable<string[]> Read(Func<string, bool> isSite)
    {
        CsvReaderOptions options = new()
        {
            Separator = Delimiter,
            HasHeader = false,
            CommentPrefix = '#',
            TrimWhitespace = Delimiter != ' ',
            WhitespaceCharacters = " ",
        };
        using CsvReader reader = CsvReader.FromText(_text, options);
        while (reader.Read())
        {
            string[] cells = [.. Enumerable.Range(0, reader.FieldCount)
                .Select(column => reader.GetString(column).Trim().Trim('\u200B'))
                .Where(cell => Delimiter != ' ' || cell.Length > 0)];
            if (cells.Count(cell => cell.Length > 0) > 1 || (cells.Length > 1 && isSite(cells[0])))
            {
                yield return cells;
            }
        }
    }

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();

    [GeneratedRegex("^\"?sep=([,;|\t])", RegexOptions.IgnoreCase)]
    private static partial Regex Separator();
}
