using System.Text.RegularExpressions;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Python;

/// <summary>A Python function or class.</summary>
/// <param name="Module">The name of an installed module, or the path of a file beside the campaign.</param>
/// <param name="Name">Its name there, which may have dots.</param>
internal sealed partial record PythonTarget(string Module, string Name)
{
    private static Input? s_host;

    /// <summary>The bundled program that calls it, so that agents need nothing but Python.</summary>
    internal static Input Host => s_host ??= new(GeneratedFiles.Write("code", WriteHost), FunctionCalls.PythonHost);

    /// <summary>Its file; null for an installed module.</summary>
    internal Input? File => Module.EndsWith(".py", StringComparison.Ordinal) ? new Input(Module, Module) : (Input?)null;

    /// <exception cref="UnsendableException">The text has another form.</exception>
    internal static PythonTarget Parse(string text)
    {
        Match parts = Form().Match(text);
        string module = parts.Groups["module"].Value;
        return parts.Success && RefPath.IsPlain(module) ? new(module, parts.Groups["name"].Value)
            : throw new UnsendableException(
                $"'{Printable.Of(text, 80)}' names no Python function",
                "write FILE.py:NAME for a file below the campaign's folder, or MODULE:NAME for an installed module");
    }

    [GeneratedRegex(@"\A(?:\./)?(?<module>(?:[^:]+/)?[^:/.]+\.py|\w+(?:\.\w+)*):(?<name>\w+(?:\.\w+)*)\z")]
    private static partial Regex Form();

    private static void WriteHost(Action<ReadOnlySpan<byte>> append)
    {
        using Stream stream = typeof(PythonTarget).Assembly.GetManifestResourceStream("swarm_call.py")!;
        using BinaryReader reader = new(stream);
        append(reader.ReadBytes((int)stream.Length));
    }
}
