using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>The daemon's components are connected when they are constructed, so no connection is forgotten.</summary>
internal static class WiringRules
{
    private const string Agent = "src/Swarm.Agent/A.cs";

    // A delegate, or an interface other than a collection.
    private const string Collaborator =
        @"^(Action\b|Func<|\w+Filter\b|I(?!ReadOnly|Enumerable|List|Set|Dictionary|Collection)[A-Z][a-z])";

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("No delegate or interface is set after construction, or has a default", Hooks)
        {
            Bad = ArchitectureRule.Samples(
                Agent,
                "class A { internal Action? Changed { get; set; } }",
                "class A { internal ISiteContent? Sites { get; set; } }",
                "class A { internal Func<string, bool> Allows { get; init; } = _ => true; }"),
            Good = ArchitectureRule.Samples(
                Agent,
                "class A { internal required Action Changed { get; init; } }",
                "class A { internal Func<string>? Optional { get; init; } }",
                "class A { internal IReadOnlyList<int> All { get; set; } = []; }",
                "class A { internal ISiteContent Sites { get; private set; } }"),
        },
    ];

    // In the core such a property belongs to a value, whose default is meaningful.
    private static IEnumerable<string> Hooks(SourceTree tree) =>
        Find(tree, "src/Swarm.Agent", property => IsSettable(property) || HasDefault(property))
            .Concat(Find(tree, "src/Swarm.Core", IsSettable));

    private static IEnumerable<string> Find(
        SourceTree tree, string project, Func<PropertyDeclarationSyntax, bool> isHook) =>
        from file in tree.CSharp(project)
        from property in file.Syntax.DescendantNodes().OfType<PropertyDeclarationSyntax>()
        where Regex.IsMatch(property.Type.ToString(), Collaborator) && isHook(property)
        select file.At(property.SpanStart, "pass it to the constructor, or make it 'required' and 'init'");

    private static bool IsSettable(PropertyDeclarationSyntax property) => Has(property, "set");

    private static bool HasDefault(PropertyDeclarationSyntax property) =>
        Has(property, "init") && property.Initializer is not null;

    private static bool Has(PropertyDeclarationSyntax property, string accessor) =>
        property.AccessorList?.Accessors
            .Any(one => one.Keyword.Text == accessor && one.Modifiers.ToString() != "private") == true;
}
