using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Swarm.StyleRules;

/// <summary>
/// The SDK's code style analyzers without IDE0007, "use var". That is not one of our rules, but no setting keeps it
/// from running, and it copies the whole compilation for nearly every <c>out</c> variable and deconstruction.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StyleRules : DiagnosticAnalyzer
{
    private static readonly string s_folder = Path.GetFullPath(
        "../../Sdks/Microsoft.NET.Sdk/codestyle/cs",
        Path.GetDirectoryName(typeof(DiagnosticAnalyzer).Assembly.Location)!);

    private readonly DiagnosticAnalyzer[] _analyzers =
    [
        .. AnalyzersOf("Microsoft.CodeAnalysis.CodeStyle.dll"),
        .. AnalyzersOf("Microsoft.CodeAnalysis.CSharp.CodeStyle.dll"),
    ];

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics =>
        [.. _analyzers.SelectMany(analyzer => analyzer.SupportedDiagnostics)];

    public override void Initialize(AnalysisContext context)
    {
        Array.ForEach(_analyzers, analyzer => analyzer.Initialize(context));
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
    }

    private static IEnumerable<DiagnosticAnalyzer> AnalyzersOf(string library)
    {
        AnalyzerFileReference file = new(Path.Combine(s_folder, library), new Loader());
        file.AnalyzerLoadFailed += (_, failure) => throw new InvalidOperationException(failure.Message);
        return file.GetAnalyzers(LanguageNames.CSharp)
            .Where(analyzer => analyzer.SupportedDiagnostics.Any(rule => rule.Id != "IDE0007"));
    }

    private sealed class Loader : IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath)
        {
        }

        public Assembly LoadFromPath(string fullPath) =>
            AssemblyLoadContext.GetLoadContext(typeof(StyleRules).Assembly)!.LoadFromAssemblyPath(fullPath);
    }
}
