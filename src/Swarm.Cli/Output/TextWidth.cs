using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Spectre.Console.Rendering;

namespace Swarm.Cli.Output;

/// <summary>Measures and cuts text in terminal columns, of which a CJK character or an emoji takes two.</summary>
internal static partial class TextWidth
{
    // No screen shows more characters of either end of a line.
    private const int MaxRowEnd = 1000;

    internal static int Of(string text) => Ascii.IsValid(text) ? text.Length : new Segment(text).CellCount();

    /// <summary>A line with spaces in place of its tabs, as a terminal would show them.</summary>
    internal static string ExpandTabs(string line) =>
        line.Split('\t').Aggregate((left, right) => left + new string(' ', 8 - (Of(left) % 8)) + right);

    /// <summary>The latest text of a line that a program redraws, without colours, as one row of a width.</summary>
    internal static string RowOf(string line, int width)
    {
        string plain = ControlSequence().Replace(line, "").TrimEnd('\r');
        string latest = plain[(plain.LastIndexOf('\r') + 1)..];
        latest = latest.Length > 2 * MaxRowEnd ? latest[..MaxRowEnd] + latest[^MaxRowEnd..] : latest;
        return CutMiddle(string.Concat(ExpandTabs(latest).Where(one => !char.IsControl(one))), width);
    }

    /// <summary>Cuts the end off a text that is too wide.</summary>
    internal static string CutEnd(string text, int width) => Cut(text, width, 0);

    /// <summary>Cuts the middle out of a name that is too wide, because like names differ at either end.</summary>
    internal static string CutMiddle(string text, int width) => Cut(text, width, width / 2);

    /// <summary>Breaks a text at spaces. A word that is too wide stays whole.</summary>
    internal static IEnumerable<string> Wrap(string text, int width)
    {
        string? line = null;
        foreach (string word in text.Split(' '))
        {
            if (!string.IsNullOrWhiteSpace(line) && Of(line) + 1 + Of(word) > width && Of(word) <= width)
            {
                yield return line;
                line = null;
            }

            line = line is null ? word : $"{line} {word}";
        }

        yield return line ?? "";
    }

    private static string Cut(string text, int width, int endWidth)
    {
        if (Of(text) <= width)
        {
            return text;
        }

        List<string> characters = [];
        for (TextElementEnumerator each = StringInfo.GetTextElementEnumerator(text); each.MoveNext();)
        {
            characters.Add(each.GetTextElement());
        }

        string end = string.Concat(Take(Enumerable.Reverse(characters), endWidth).Reverse());
        return width < 1 ? "" : $"{string.Concat(Take(characters, width - 1 - Of(end)))}…{end}";
    }

    private static IEnumerable<string> Take(IEnumerable<string> characters, int width) =>
        characters.TakeWhile(character => (width -= Of(character)) >= 0);

    [GeneratedRegex(@"\e\[[0-?]*[ -/]*[@-~]")]
    private static partial Regex ControlSequence();
}
