using System.Text.RegularExpressions;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>Rules that READMEs exist, documentation links resolve and the changelog summarizes releases.</summary>
internal static class DocumentationRules
{
    private const string Changelog = "CHANGELOG.md";
    private const int MaxHighlights = 10;

    private static readonly (string Path, string Text)[] s_composed =
        [("src/Swarm.Agent/Loop/AgentLoop.cs", ""), ("src/Swarm.Cli/Program.cs", "run();")];

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("Every project that ships has a README", tree => tree.Files
            .Where(file => tree.IsComposed && file.IsUnder("src")
                && file.Path.EndsWith(".csproj", StringComparison.Ordinal))
            .Select(file => file.Path[..file.Path.LastIndexOf('/')] + "/README.md")
            .Where(page => tree.Find(page) is null)
            .Select(page => $"{page} is missing"))
        {
            Bad = [SourceTree.Of([.. s_composed, ("src/Swarm.A/Swarm.A.csproj", "")])],
            Good =
            [
                SourceTree.Of([.. s_composed, ("src/Swarm.A/Swarm.A.csproj", ""), ("src/Swarm.A/README.md", "")]),
            ],
        },
        new("Documentation links resolve", tree => tree.Files
            .Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal))
            .SelectMany(file => BrokenLinks(tree, file)))
        {
            Bad = ArchitectureRule.Samples(
                "docs/a.md", "[b](b.md)", "[b](../../c)", "![p](p.png)", "[b](a.md#nothing)", "[b](#c)"),
            Good =
            [
                SourceTree.Of(
                    ("docs/a.md", "# The `A`, b!\n[b](../b.md) [c](https://c.d) [e](#the-a-b) [f](../docs)"),
                    ("b.md", "")),
                SourceTree.Of(("a.md", "```\n[b](b.md)\n```\nand `[b](b.md)`")),
            ],
        },
        new("A release starts with at most ten highlights and what an upgrade requires", tree => tree.Files
            .Where(file => file.Path == Changelog).SelectMany(BadReleases))
        {
            Bad = ArchitectureRule.Samples(
                Changelog,
                SampleRelease(0),
                SampleRelease(MaxHighlights + 1),
                SampleRelease(1) + "## 0.1.0\nThe first release.\n",
                "## 1.0.0\n### Highlights\n- a\n### Added\n- b\n",
                "## 1.0.0\n### Highlights\n- a\n### Upgrading\n\n### Added\n- b\n",
                "## 1.0.0\n### Added\n- a\n### Highlights\n- b\n### Upgrading\nNothing.\n"),
            Good = ArchitectureRule.Samples(Changelog, SampleRelease(MaxHighlights) + SampleRelease(1)),
        },
    ];

    private static string SampleRelease(int highlights) =>
        "## 1.0.0\n\n### Highlights\n\n" + string.Concat(Enumerable.Repeat("- a\n  b\n", highlights))
        + "\n### Upgrading\n\n- c\n\n### Added\n\n- d\n";

    private static IEnumerable<string> BadReleases(SourceFile page)
    {
        foreach (Match release in Regex.Matches(
            page.Text, @"^## .*?(?=^## |\z)", RegexOptions.Multiline | RegexOptions.Singleline))
        {
            string[] sections = release.Value.Split("\n### ", StringSplitOptions.TrimEntries);
            if (sections.Length < 3
                || !sections[1].StartsWith("Highlights\n", StringComparison.Ordinal)
                || !sections[2].StartsWith("Upgrading\n", StringComparison.Ordinal))
            {
                yield return page.At(release.Index, "start with the sections Highlights and Upgrading, and fill both");
            }
            else if (Regex.Count(sections[1], "^- ", RegexOptions.Multiline) is 0 or > MaxHighlights)
            {
                yield return page.At(release.Index, "list one to ten highlights");
            }
        }
    }

    private static IEnumerable<string> BrokenLinks(SourceTree tree, SourceFile page)
    {
        string prose = Regex.Replace(
            page.Text, @"^```.*?^```|`[^`\n]*`", Blank, RegexOptions.Multiline | RegexOptions.Singleline);
        foreach (Match link in Regex.Matches(prose, @"\]\((?<to>[^)\s]+)[^)]*\)"))
        {
            string to = link.Groups["to"].Value;
            string[] parts = to.Split('#', 2);
            string path = parts[0].Length == 0 ? page.Path : Resolve(page.Path, parts[0]);
            bool isOutside = Regex.IsMatch(to, "^[a-z]+:");
            if (!isOutside && (!Exists(tree, path) || (parts.Length > 1 && !HasHeading(tree, path, parts[1]))))
            {
                yield return page.At(link.Index, $"{to} is a broken link");
            }
        }
    }

    private static string Blank(Match match) => Regex.Replace(match.Value, @"[^\n]", " ");

    private static string Resolve(string page, string to) =>
        Path.GetRelativePath("/", Path.GetFullPath(to, "/" + Path.GetDirectoryName(page))).Replace('\\', '/');

    private static bool Exists(SourceTree tree, string path) =>
        tree.Find(path) is not null
        || tree.Files.Any(file => file.IsUnder(path))
        || (tree == SourceTree.Repository && File.Exists(Path.Combine(SourceTree.Root, path)));

    private static bool HasHeading(SourceTree tree, string path, string anchor) =>
        tree.Find(path) is not { } page
        || Regex.Matches(page.Text, "^#+ (?<title>.*)$", RegexOptions.Multiline)
            .Any(heading => Regex.Replace(heading.Groups["title"].Value.Trim().ToLowerInvariant(), @"[^\w\- ]", "")
                .Replace(' ', '-') == anchor);
}
