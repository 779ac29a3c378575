using System.Globalization;
using System.Text;

namespace Swarm.Model;

/// <summary>The file, line or round for which a generator's body is copied.</summary>
/// <param name="Key">What distinguishes the names of the copy; empty if there is only one.</param>
/// <param name="Text">The path or the line.</param>
/// <param name="Number">Its position, from 1.</param>
/// <param name="Separator">What separates the columns of a line; empty for blanks.</param>
internal sealed record TemplateItem(string Key, string Text = "", int Number = 1, string Separator = "")
{
    /// <summary>The most characters of a path or a line.</summary>
    internal const int MaxLength = 32_768;

    private const int MaxKeyLength = 40;

    private string[]? _columns;

    /// <summary>The items of a generator's result.</summary>
    /// <exception cref="FormatException">A line has no key, or that of another.</exception>
    internal static IEnumerable<TemplateItem> Of(Expansion expansion, IReadOnlyList<string> texts)
    {
        if (expansion is { Kind: ExpansionKind.EachLine, KeyColumn: { } column })
        {
            return KeyedLines(texts, expansion.Separator, column);
        }

        // A file keeps its key when others come and go, so that a resumed campaign finds its result.
        Dictionary<string, int> stems = expansion.Kind == ExpansionKind.EachFile
            ? texts.CountBy(StemOf, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal)
            : [];
        return texts.Select((text, i) => expansion.Kind switch
        {
            ExpansionKind.EachFile =>
                new TemplateItem(KeyOf(StemOf(text), text, stems[StemOf(text)] == 1), text, i + 1),
            ExpansionKind.EachLine => new TemplateItem(Format(i + 1), text, i + 1, expansion.Separator),
            ExpansionKind.Loop => new TemplateItem(Format(expansion.Round), Number: expansion.Round),
            _ => new TemplateItem(""),
        });
    }

    /// <summary>The value of a placeholder's field.</summary>
    /// <exception cref="FormatException">The line has no such column.</exception>
    internal string ValueOf(string field) => field switch
    {
        Placeholders.Key => Key,
        Placeholders.Text => Text,
        Placeholders.Number => Format(Number),
        Placeholders.Name => RefPath.BaseName(Text),
        Placeholders.Stem => StemOf(Text),
        _ => Column(int.Parse(field, CultureInfo.InvariantCulture)),
    };

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string StemOf(string path) =>
        RefPath.BaseName(path) is var name && name.LastIndexOf('.') is > 0 and int dot ? name[..dot] : name;

    private static IEnumerable<TemplateItem> KeyedLines(IReadOnlyList<string> lines, string separator, int column)
    {
        Dictionary<string, int> numbers = new(StringComparer.Ordinal);
        foreach ((int index, string text) in lines.Index())
        {
            TemplateItem line = new("", text, index + 1, separator);
            string value = column == Expansion.WholeLine ? text : line.Column(column);
            if (value.Length == 0)
            {
                throw new FormatException(
                    $"line {line.Number} has no key, because its column [{column}] is empty; fill it in");
            }

            if (!numbers.TryAdd(value, line.Number))
            {
                throw new FormatException(
                    $"lines {numbers[value]} and {line.Number} have the same key '{Printable.Of(value, 60)}'; remove "
                    + "one, or use a column that is unique");
            }

            yield return line with { Key = KeyOf(value, value, isUnique: true) };
        }
    }

    // The digest is that of the whole text, of which the stem is the readable part.
    private static string KeyOf(string stem, string text, bool isUnique)
    {
        string key = string.Create(Math.Min(stem.Length, MaxKeyLength), stem, static (plain, from) =>
        {
            for (int i = 0; i < plain.Length; i++)
            {
                char c = from[i];
                plain[i] = char.IsAsciiLetterOrDigit(c) || c == '-' || (c == '.' && i > 0) ? c : '_';
            }
        });
        return isUnique && key == stem ? key : $"{key}-{Digest.Of(Encoding.UTF8.GetBytes(text)).ToString()[..8]}";
    }

    private string Column(int index)
    {
        string[] columns = _columns ??= Separator.Length > 0
            ? Text.Split(Separator)
            : Text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        return index < columns.Length
            ? columns[index]
            : throw new FormatException(
                $"line {Number}, '{Printable.Of(Text, 60)}', has no column [{index}]; columns are counted from 0");
    }
}
