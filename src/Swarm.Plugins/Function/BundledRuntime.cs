using System.Runtime.InteropServices;
using Swarm.Model;

namespace Swarm.Plugins.Function;

/// <summary>The .NET runtime of this installation, on which functions run.</summary>
internal static class BundledRuntime
{
    internal const string Missing =
        "this installation has no runtime for C# functions; start the agent or worker from the whole tarball";

    private static readonly string s_folder = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);

    /// <summary>The assembly of the function host.</summary>
    internal static string Assembly { get; } = Path.Combine(s_folder, "swarm.dll");

    /// <summary>The words that start a function host; null in a worker that was copied alone.</summary>
    internal static IReadOnlyList<string>? Command { get; } = !File.Exists(Assembly) ? null
        : SharedRoot is { } root ? [Path.Combine(root, "dotnet"), "exec", Assembly, FunctionCalls.Verb]
        : [Path.Combine(s_folder, Has("swarm-managed") ? "swarm-managed" : "swarm"), FunctionCalls.Verb];

    // The installation of .NET that a build without its own runtime uses.
    private static string? SharedRoot => Has("libcoreclr.so")
        ? null : Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

    /// <summary>The folders that an activity's sandbox or container has to show.</summary>
    /// <remarks>A worker does not know the arguments, and a batch job has another plugin.</remarks>
    internal static IEnumerable<string> FoldersFor(ActivitySpec activity) =>
        (activity.Plugin == FunctionCalls.Plugin || activity.Environment.ContainsKey(FunctionCalls.CallVariable))
        && Command is not null ? new[] { s_folder, SharedRoot }.OfType<string>() : [];

    /// <summary>A command line with this runtime in place of <see cref="FunctionCalls.Program"/>.</summary>
    /// <remarks>A Python function needs only the interpreter.</remarks>
    internal static IReadOnlyList<string> Resolve(IReadOnlyList<string> words) =>
        FunctionCalls.IsPython(words) ? ["python3", "-u", FunctionCalls.PythonHost]
        : words is [FunctionCalls.Program, ..] && Command is { } command ? [.. command, .. words.Skip(1)] : words;

    private static bool Has(string file) => File.Exists(Path.Combine(s_folder, file));
}
