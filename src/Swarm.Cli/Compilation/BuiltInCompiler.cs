using System.Globalization;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

namespace Swarm.Cli.Compilation;

/// <summary>
/// Compiles C# in this process, with the options and references that <c>dotnet run FILE</c> and
/// <c>campaign.targets</c> give the compiler.
/// </summary>
internal static class BuiltInCompiler
{
    private const int WarningLevel = 11;

    private static readonly string[] s_symbols =
    [
        "TRACE", "DEBUG", "NET", "NET11_0", "NETCOREAPP",
        .. "5 6 7 8 9 10 11".Split(' ').Select(version => $"NET{version}_0_OR_GREATER"),
        .. "1_0 1_1 2_0 2_1 2_2 3_0 3_1".Split(' ').Select(version => $"NETCOREAPP{version}_OR_GREATER"),
    ];

    // A compilation without sources. While it lives, Roslyn shares the symbols of its references with later ones.
    private static CSharpCompilation? s_references;

    /// <summary>Compiles a program, which is named after the first file.</summary>
    /// <exception cref="HostConfigurationException">The installation is incomplete.</exception>
    internal static CompilerOutput CompileProgram(
        IReadOnlyList<CSharpSource> sources, CancellationToken cancellationToken)
    {
        // A program with the name of a library would look for that library's types in itself.
        string name = Path.GetFileNameWithoutExtension(sources[0].Path);
        bool isTaken = name.Contains('.') && File.Exists(AssemblyFile.PathOf(name));
        CompilerOutput output = Compile(
            isTaken ? $"{name}.campaign" : name, sources, OutputKind.ConsoleApplication,
            cancellationToken);
        return output.Image is { } image && SdkFeatures.FindOutputFolderUse(image) is { } member
            ? new CompilerOutput(null, [], $"it looks for its own files with {member}") : output;
    }

    /// <summary>Compiles a library.</summary>
    /// <exception cref="HostConfigurationException">The installation is incomplete.</exception>
    internal static CompilerOutput CompileLibrary(
        string name, CSharpSource source, CancellationToken cancellationToken) =>
        Compile(name, [source], OutputKind.DynamicallyLinkedLibrary, cancellationToken);

    private static CompilerOutput Compile(
        string name, IReadOnlyList<CSharpSource> sources, OutputKind kind, CancellationToken cancellationToken)
    {
        CSharpParseOptions parsing =
            new CSharpParseOptions(LanguageVersion.CSharp15, DocumentationMode.None, preprocessorSymbols: s_symbols)
                .WithFeatures([new("FileBasedProgram", "true")]);
        List<SyntaxTree> trees = [];
        foreach (CSharpSource source in sources.Append(ImplicitSource(name)))
        {
            if (Decode(source) is not { } text)
            {
                return new CompilerOutput(null, [$"{source.Path}: error CS2015: This is not text. Save it as UTF-8."]);
            }

            trees.Add(CSharpSyntaxTree.ParseText(text, parsing, source.Path, cancellationToken));
        }

        // Like csc, it stops at syntax errors, because each would cause misleading errors in the later phases.
        Diagnostic[] syntax = [.. trees.SelectMany(tree => tree.GetDiagnostics(cancellationToken))];
        if (syntax.Any(one => one.Severity == DiagnosticSeverity.Error))
        {
            return new CompilerOutput(null, Format(syntax));
        }

        if (SdkFeatures.FindGenerator(trees) is { } generator)
        {
            return new CompilerOutput(null, [], $"{generator} needs a source generator");
        }

        CSharpCompilation compilation =
            CSharpCompilation.Create(name, trees, (s_references ??= OpenReferences()).References, OptionsFor(kind));
        using MemoryStream image = new();
        EmitResult result = compilation.Emit(
            image, options: new EmitOptions(debugInformationFormat: DebugInformationFormat.Embedded),
            cancellationToken: cancellationToken);
        return new CompilerOutput(
            result.Success ? image.ToArray() : null,
            Format(result.Diagnostics.Where(one => !IsAboutUnusedStep(one, compilation))));
    }

    // A step runs whether or not it is awaited, and the advice to await it before the dispatch would be wrong.
    private static bool IsAboutUnusedStep(Diagnostic diagnostic, CSharpCompilation compilation) =>
        diagnostic is { Id: "CS4014", Location: { SourceTree: { } tree } place }
        && compilation.GetSemanticModel(tree)
            .GetTypeInfo(tree.GetRoot().FindNode(place.SourceSpan, getInnermostNodeForTie: true))
            .Type is { } type
        && (type.ToDisplayString() == "Swarm.Sdk.Activity" || type.BaseType?.ToDisplayString() == "Swarm.Sdk.Future");

    private static SourceText? Decode(CSharpSource source)
    {
        try
        {
            return SourceText.From(
                source.Content, source.Content.Length, Encoding.UTF8, SourceHashAlgorithm.Sha256,
                throwIfBinaryDetected: true);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    // The IL is not optimised, so that an exception has its exact line. The JIT does optimise it, for functions.
    private static CSharpCompilationOptions OptionsFor(OutputKind kind) => new(
        kind,
        warningLevel: WarningLevel,
        specificDiagnosticOptions:
        [
            new("CS1701", ReportDiagnostic.Suppress), new("CS1702", ReportDiagnostic.Suppress),
            new("CS8002", ReportDiagnostic.Suppress), new("SYSLIB0011", ReportDiagnostic.Error),
        ],
        concurrentBuild: false,
        deterministic: true,
        sourceReferenceResolver: SourceFileResolver.Default,
        nullableContextOptions: NullableContextOptions.Enable);

    private static CSharpCompilation OpenReferences()
    {
        string folder = Path.Combine(AppContext.BaseDirectory, "refs");
        if (!File.Exists(Path.Combine(folder, "System.Runtime.dll")))
        {
            throw new HostConfigurationException(
                $"The reference assemblies in '{folder}' are missing. Install Swarm again.");
        }

        List<MetadataReference> references = [];
        string[] sdk = [AssemblyFile.PathOf("Swarm.Sdk"), AssemblyFile.PathOf("Swarm.Model")];
        foreach (string file in Directory.GetFiles(folder, "*.dll").Order(StringComparer.Ordinal).Concat(sdk))
        {
            references.Add(AssemblyMetadata.CreateFromFile(file).GetReference(filePath: file));
        }

        CSharpCompilation empty = CSharpCompilation.Create("references", references: references);
        _ = empty.Assembly;
        return empty;
    }

    private static CSharpSource ImplicitSource(string name)
    {
        string title = SymbolDisplay.FormatLiteral(name, quote: true);
        return new CSharpSource("Implicit.g.cs", Encoding.UTF8.GetBytes($"""
            global using System;
            global using System.Collections.Generic;
            global using System.IO;
            global using System.Linq;
            global using System.Net.Http;
            global using System.Threading;
            global using System.Threading.Tasks;
            global using Swarm.Sdk.Awaiting;
            [assembly: System.Diagnostics.Debuggable(
                System.Diagnostics.DebuggableAttribute.DebuggingModes.IgnoreSymbolStoreSequencePoints)]
            [assembly: System.Reflection.AssemblyCompany({title})]
            [assembly: System.Reflection.AssemblyProduct({title})]
            [assembly: System.Reflection.AssemblyTitle({title})]
            [assembly: System.Reflection.AssemblyConfiguration("Debug")]
            [assembly: System.Reflection.AssemblyVersion("1.0.0.0")]
            [assembly: System.Reflection.AssemblyFileVersion("1.0.0.0")]
            [assembly: System.Reflection.AssemblyInformationalVersion("1.0.0")]
            [assembly: System.Runtime.Versioning.TargetFramework(
                ".NETCoreApp,Version=v11.0", FrameworkDisplayName = ".NET 11.0")]
            """));
    }

    private static string[] Format(IEnumerable<Diagnostic> diagnostics) =>
    [
        .. diagnostics.Where(one => one.Severity >= DiagnosticSeverity.Warning)
            .Select(one => CSharpDiagnosticFormatter.Instance.Format(one, CultureInfo.InvariantCulture)).Distinct(),
    ];
}
