using System.Text.RegularExpressions;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>Rules against unfinished code, unexplained suppressions and machine-specific settings.</summary>
internal static class HygieneRules
{
    private const string Registry =
        @"\b(nuget\.org/v3|api\.nuget\.org|registry\.[a-z]|pypi\.org|deb\.debian\.org|artifactor[y]|nexus\.)";

    private const string Later = @"\b(TODO|FIXME|HACK|XXX)\b";

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("No #region", tree =>
            Comments(Ours(tree), @"^[ \t]*#\s*(end)?region", "split the file instead"))
        {
            Bad = ArchitectureRule.Samples("src/A.cs", "#region A\n#endregion"),
            Good = ArchitectureRule.Samples("src/A.cs", "string s = \"\"\"\n#region\n\"\"\";"),
        },
        new("Imports are sorted, System first", tree => Ours(tree).SelectMany(UnsortedImports))
        {
            Bad = ArchitectureRule.Samples("src/A.cs", "using B;\nusing A;", "using A;\nusing System.Text;"),
            Good = ArchitectureRule.Samples("src/A.cs", "using System.Text;\nusing A;\nusing A.B;\nusing C = A.C;"),
        },
        new("No this.", tree => ArchitectureRule.Matches(Ours(tree), @"\bthis\s*\.", "remove the this qualifier"))
        {
            Bad = ArchitectureRule.Samples("src/A.cs", "this.a = b;", "s = $\"{this.A}\";"),
            Good = ArchitectureRule.Samples(
                "src/A.cs", "return this;", "F(this A a)", "// this.", "c = '\"'; s = @\"\\\"; x = \"this.\";"),
        },
        new("No unfinished work", tree => Ours(tree).SelectMany(Unfinished).Concat(
            tree.Files.Where(file => !file.IsCSharp && !file.Path.EndsWith(".md", StringComparison.Ordinal))
                .SelectMany(file => Find(file, file.Text, Later, "finish the work or remove the marker"))))
        {
            Bad =
            [
                .. ArchitectureRule.Samples("src/A.cs", "// TODO", "/* a FIXME */", "/// HACK: b"),
                .. ArchitectureRule.Samples("src/A.cs", "throw new NotImplementedException();"),
                .. ArchitectureRule.Samples("run.sh", "# FIXME"),
            ],
            Good = ArchitectureRule.Samples("src/A.cs", "// TODOs", "s = \"TODO\";"),
        },
        new("A suppression gives its reason on its line", tree => Ours(tree).SelectMany(Suppressions)
            .Where(line => !line.HasReason).Select(line => line.Where))
        {
            Bad = ArchitectureRule.Samples(
                "src/A.cs", "#pragma warning disable CA1", "[SuppressMessage(\"a\", \"b\")]", "#nullable disable"),
            Good = ArchitectureRule.Samples(
                "src/A.cs",
                "#pragma warning disable CA1 // because",
                "[SuppressMessage(\"a\", \"b\", Justification = \"because\")]",
                "s = \"#pragma warning disable\";",
                "#pragma warning restore CA1"),
        },
        new("No machine-specific path", tree =>
            Text(tree, @"(?<![\w.})@*~-])/(work|farm|root)/", "use a path relative to the repository"))
        {
            Bad = ArchitectureRule.Samples("a.md", "see /wo" + "rk/x", "\"/ro" + "ot/x\"", "cd /fa" + "rm/"),
            Good = ArchitectureRule.Samples("a.md", "$DIR/wo" + "rk/x", "src/root/x", "@workingdir/x"),
        },
        new("No package registry by name", tree => Text(tree, Registry, "use the machine's configured registry"))
        {
            Bad = ArchitectureRule.Samples("nuget.config", "https://api.nuget" + ".org/v3", "=http://registry" + ".a"),
            Good = ArchitectureRule.Samples("a.md", "a NuGet package", "the registry"),
        },
    ];

    private static IEnumerable<string> UnsortedImports(SourceFile file)
    {
        string[] names =
            [.. Regex.Matches(file.Code, @"^using ([\w.]+);", RegexOptions.Multiline)
                .Select(one => one.Groups[1].Value)];
        IEnumerable<string> sorted = names.OrderBy(name => name.Split('.')[0] != "System")
            .ThenBy(name => name, StringComparer.OrdinalIgnoreCase);
        return names.SequenceEqual(sorted) ? [] : [$"{file.Path}: run dotnet format"];
    }

    private static IEnumerable<SourceFile> Ours(SourceTree tree) => tree.CSharp("src", "tests", "campaigns");

    private static IEnumerable<string> Text(SourceTree tree, string pattern, string what) =>
        tree.Files.SelectMany(file => Find(file, file.Text, pattern, what));

    private static IEnumerable<string> Comments(IEnumerable<SourceFile> files, string pattern, string what) =>
        files.SelectMany(file => Find(file, file.Comments, pattern, what));

    private static IEnumerable<string> Find(SourceFile file, string text, string pattern, string what) =>
        Regex.Matches(text, pattern, RegexOptions.Multiline).Select(match => file.At(match.Index, what));

    private static IEnumerable<string> Unfinished(SourceFile file) =>
        Find(file, file.Comments, Later, "finish the work or remove the marker")
            .Concat(Find(file, file.Code, @"\bNotImplementedException\b", "implement it or leave it out"));

    private static IEnumerable<(string Where, bool HasReason)> Suppressions(SourceFile file) =>
        from offset in Regex.Matches(file.Comments, "^[ \t]*#(pragma warning|nullable) disable", RegexOptions.Multiline)
            .Concat(Regex.Matches(file.Code, @"\bSuppressMessage\b")).Select(match => match.Index + match.Length - 1)
        let line = file.Lines[file.LineOf(offset) - 1].Trim()
        select (file.At(offset, line), Regex.IsMatch(line, @"(disable[^/]*//\s*\w)|Justification\s*=\s*""\w"));
}
