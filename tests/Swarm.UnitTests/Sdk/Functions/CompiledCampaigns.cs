using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>
/// Compiles programs and runs them in this process, with a state folder of their own. A program declares the campaign
/// <c>c</c>, and may put values into the dictionary <c>direct</c>.
/// </summary>
internal sealed class CompiledCampaigns : IDisposable
{
    private static readonly MetadataReference[] s_references =
    [
        .. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "refs"), "System*.dll")
            .Concat([typeof(Campaign).Assembly.Location, typeof(Digest).Assembly.Location])
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private readonly ProcessSettings _settings = new();
    private int _programs;

    internal CompiledCampaigns() => _settings.Set("XDG_STATE_HOME", Path.Combine(Root, "state"));

    internal string Root { get; } = Directory.CreateTempSubdirectory("swarm-code-").FullName;

    internal OptimizationLevel Optimization { get; set; }

    public void Dispose()
    {
        _settings.Dispose();
        Directory.Delete(Root, recursive: true);
    }

    /// <param name="statements">The top-level statements.</param>
    /// <param name="types">The declarations after them.</param>
    /// <param name="package">The source of the library <c>Package</c>; null for none.</param>
    internal (Campaign Campaign, Dictionary<string, string> Direct) Run(
        string statements, string types = "", string? package = null)
    {
        string folder = Directory.CreateDirectory(Path.Combine(Root, $"{++_programs}")).FullName;
        string[] libraries = package is null ? [] : [Compile(folder, "Package", package, [])];
        string path = Compile(
            folder,
            "c",
            $"""
            using System; using System.Collections.Generic; using System.IO; using System.Linq;
            using System.Threading.Tasks; using Swarm.Sdk;
            var (c, direct) = (new Campaign("c"), new Dictionary<string, string>());
            {statements}
            AppDomain.CurrentDomain.SetData(args[0], (c, direct));
            {types}
            """,
            libraries);
        AssemblyLoadContext context = new("campaign");
        Array.ForEach(libraries, library => context.LoadFromAssemblyPath(library));
        context.LoadFromAssemblyPath(path).EntryPoint!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [new[] { Root }], null);
        return ((Campaign, Dictionary<string, string>))AppDomain.CurrentDomain.GetData(Root)!;
    }

    private string Compile(string folder, string name, string source, string[] libraries)
    {
        string path = Path.Combine(folder, $"{name}.dll");
        using FileStream image = File.Create(path);
        EmitResult result = CSharpCompilation.Create(
            name,
            [CSharpSyntaxTree.ParseText(source)],
            [.. s_references, .. libraries.Select(library => MetadataReference.CreateFromFile(library))],
            new CSharpCompilationOptions(
                name == "c" ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
                optimizationLevel: Optimization,
                concurrentBuild: false,
                deterministic: true,
                nullableContextOptions: NullableContextOptions.Enable)).Emit(image);
        Assert.Empty(result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error).Select(one => $"{one}"));
        return path;
    }
}
