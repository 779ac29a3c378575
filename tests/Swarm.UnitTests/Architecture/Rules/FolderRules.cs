using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>The folders of these projects are layers: their dependencies form no cycle.</summary>
internal static class FolderRules
{
    private static readonly string[] s_layered =
        ["src/Swarm.Core", "src/Swarm.Overlay", "src/Swarm.Agent", "src/Swarm.Analysis", "src/Swarm.Formats"];

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("A file's namespace is its folder", tree => Layered(tree)
            .Where(file => !file.Code.Contains($"namespace {NamespaceOf(file)};", StringComparison.Ordinal))
            .Select(file => $"{file.Path}: its namespace must be {NamespaceOf(file)}"))
        {
            Bad = [Core(("A/X", "namespace Swarm.Core;"))],
            Good = [Core(("A/X", "namespace Swarm.Core.A;"))],
        },
        new("Folders form no dependency cycle", Cycles)
        {
            Bad =
            [
                Core(("A/X", "using Swarm.Core.B;"), ("B/Y", "using Swarm.Core.C;"), ("C/Z", "using Swarm.Core.A;")),
                Core(("X", "using Swarm.Core.A; class X { }"), ("A/Y", "class Y : X { }")),
                Core(("A/X", "class X : B.Y { }"), ("B/Y", "class Y : Core.A.X { }")),
                Core(("A/P/X", "using Swarm.Core.B;"), ("B/Y", "using Swarm.Core.A.Q;"), ("A/Q/Z", "class Z { }")),
            ],
            Good =
            [
                Core(("X", "using Swarm.Core.A; class X { }"), ("A/Y", "using Swarm.Core.B;"), ("B/Z", "// X")),
            ],
        },
    ];

    private static IEnumerable<SourceFile> Layered(SourceTree tree) => tree.CSharp(s_layered);

    private static string NamespaceOf(SourceFile file) =>
        file.Path["src/".Length..file.Path.LastIndexOf('/')].Replace('/', '.');

    // Checked between all folders, and again with each top-level folder and its subfolders as one.
    private static IEnumerable<string> Cycles(SourceTree tree)
    {
        ILookup<string, string> types = Layered(tree)
            .SelectMany(file => file.Syntax.DescendantNodes(node => node is not TypeDeclarationSyntax)
                .OfType<BaseTypeDeclarationSyntax>().Select(type => (NamespaceOf(file), type.Identifier.Text)))
            .ToLookup(type => type.Item1, type => type.Text);
        Edge[] edges = [.. Layered(tree).SelectMany(file => Dependencies(file, types)
            .Select(target => new Edge(NamespaceOf(file), target, file.Path)))];
        return ShortestCycle(edges).Concat(
            ShortestCycle([.. edges.Select(edge => edge with { From = TopOf(edge.From), To = TopOf(edge.To) })]));

        static string TopOf(string name) => string.Join('.', name.Split('.').Take(3));
    }

    private static IEnumerable<string> Dependencies(SourceFile file, ILookup<string, string> types)
    {
        string[] parts = NamespaceOf(file).Split('.');
        string[] scopes = [.. Enumerable.Range(0, parts.Length + 1).Reverse()
            .Select(count => string.Concat(parts.Take(count).Select(part => part + ".")))];
        IEnumerable<string> imported =
            Regex.Matches(file.Code, @"\busing ([\w.]+);").Select(match => match.Groups[1].Value);

        // A name, qualified or not, is looked up in the file's namespace and then in the enclosing ones.
        IEnumerable<string?> named = file.Syntax.DescendantNodes()
            .Where(node => node is IdentifierNameSyntax or QualifiedNameSyntax or MemberAccessExpressionSyntax
                && node.GetFirstToken().GetPreviousToken().Text != "." && node.Span.Length < 100)
            .Select(node => node.ToString()).Distinct()
            .Select(
                name =>
                    scopes.Select(scope => NamespaceDeclaring(scope + name)).FirstOrDefault(found => found != null));
        return imported.Concat(named.OfType<string>()).Distinct();

        string? NamespaceDeclaring(string fullName) =>
            fullName.LastIndexOf('.') is > 0 and int dot && types[fullName[..dot]].Contains(fullName[(dot + 1)..])
                ? fullName[..dot] : null;
    }

    private static IEnumerable<string> ShortestCycle(Edge[] edges)
    {
        ILookup<string, Edge> outgoing = edges.Where(edge => edge.From != edge.To)
            .DistinctBy(edge => (edge.From, edge.To)).ToLookup(edge => edge.From);
        return outgoing.Select(start => CycleThrough(start.Key, outgoing)).OfType<Edge[]>()
            .OrderBy(cycle => cycle.Length).Take(1)
            .Select(cycle => string.Join("; ", cycle.Select(edge => $"{edge.File} uses {edge.To}")));
    }

    private static Edge[]? CycleThrough(string start, ILookup<string, Edge> outgoing)
    {
        HashSet<string> seen = [];
        Queue<Edge[]> paths = new(outgoing[start].Select(edge => new[] { edge }));
        while (paths.TryDequeue(out Edge[]? path))
        {
            if (path[^1].To == start)
            {
                return path;
            }

            foreach (Edge next in seen.Add(path[^1].To) ? outgoing[path[^1].To] : [])
            {
                paths.Enqueue([.. path, next]);
            }
        }

        return null;
    }

    private static SourceTree Core(params (string Name, string Text)[] files) =>
        SourceTree.Of([.. files.Select(file => ($"src/Swarm.Core/{file.Name}.cs", file.Text))]);

    private sealed record Edge(string From, string To, string File);
}
