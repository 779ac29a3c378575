using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Cli.Mcp.Docs;

/// <summary>Ranks the sections of pages for a query: BM25 over substrings, with a bonus for headings.</summary>
internal static partial class DocSearch
{
    private const int MaxWords = 16;
    private const int MaxExcerptLength = 300;
    private const double Saturation = 1.2;
    private const double LengthWeight = 0.3;

    // Each further section of a page counts less, so that the members of one type do not fill the first reply.
    private const double Repeat = 0.8;

    /// <summary>A section: the line of its heading, from 1, and its line that matches best.</summary>
    internal sealed record Hit(string Page, int Line, string Heading, string Excerpt);

    /// <summary>The sections that have a word of the query, best first.</summary>
    internal static IReadOnlyList<Hit> Find(IEnumerable<DocPage> pages, string query)
    {
        Section[] sections = [.. pages.SelectMany(SectionsOf)];
        double meanLength = sections.Average(section => section.Text.Length);
        Dictionary<string, double> weights = Word().Matches(query.ToLowerInvariant()).Select(word => word.Value)
            .Distinct().Take(MaxWords).ToDictionary(word => word, Rarity);
        return
        [
            .. sections.Select(section => (Section: section, Score: ScoreOf(section))).Where(one => one.Score > 0)
                .OrderByDescending(one => one.Score).GroupBy(one => one.Section.Page)
                .SelectMany(page => page.Select((one, i) => (one.Section, Score: one.Score * Math.Pow(Repeat, i))))
                .OrderByDescending(one => one.Score).Select(one => HitOf(one.Section)),
        ];

        Hit HitOf(Section section) => new(
            section.Page, section.Start + 1, section.Lines[0].TrimStart('#', ' '),
            Printable.Of(section.Lines.Skip(1).Where(line => line != "").MaxBy(WeightOf), MaxExcerptLength));

        double ScoreOf(Section section) =>
            weights.Sum(word => word.Value * Frequency(section, word.Key)) + WeightOf(section.Lines[0]);

        double Rarity(string word) => Math.Log(
            (sections.Length + 1) / (0.5 + sections.Count(one => one.Text.Contains(word, StringComparison.Ordinal))));

        double WeightOf(string line) =>
            weights.Where(word => line.Contains(word.Key, StringComparison.OrdinalIgnoreCase)).Sum(word => word.Value);

        double Frequency(Section section, string word)
        {
            int count = section.Text.AsSpan().Count(word);
            double length = 1 - LengthWeight + (LengthWeight * section.Text.Length / meanLength);
            return count * (Saturation + 1) / (count + (Saturation * length));
        }
    }

    private static IEnumerable<Section> SectionsOf(DocPage page)
    {
        int start = 0;
        bool isCode = false;
        for (int end = 1; end <= page.Lines.Length; end++)
        {
            isCode ^= page.Lines[end - 1].StartsWith("```", StringComparison.Ordinal);
            if (end == page.Lines.Length || (!isCode && page.Lines[end].StartsWith('#')))
            {
                yield return new Section(page.Name, start, page.Lines[start..end]);
                start = end;
            }
        }
    }

    [GeneratedRegex(@"\w{2,}(?:[.-]\w+)*")]
    private static partial Regex Word();

    private sealed record Section(string Page, int Start, string[] Lines)
    {
        internal string Text { get; } = string.Join('\n', Lines).ToLowerInvariant();
    }
}
