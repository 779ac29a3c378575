using System.Runtime.CompilerServices;

namespace Swarm.Sdk;

/// <summary>The script of a step. The compiler makes one from a string or an interpolated string.</summary>
[InterpolatedStringHandler]
public sealed class StepScript
{
    /// <summary>Begins a script. The compiler calls it.</summary>
    /// <param name="literalLength">The length of the text around the values.</param>
    /// <param name="formattedCount">The number of values.</param>
    public StepScript(int literalLength, int formattedCount) =>
        Parts = new List<(object?, string?)>(formattedCount + Math.Min(literalLength, formattedCount + 1));

    /// <summary>The format of a value that is code, as the text around the values is.</summary>
    internal static string Raw => "raw";

    internal List<(object? Value, string? Format)> Parts { get; }

    /// <summary>A script without values.</summary>
    public static StepScript FromString(string script) => new(script.Length, 0) { Parts = { (script, Raw) } };

    /// <summary>A script without values.</summary>
    public static implicit operator StepScript(string script) => FromString(script);

    /// <summary>Adds code. The compiler calls it.</summary>
    public void AppendLiteral(string text) => Parts.Add((text, Raw));

    /// <summary>Adds a value. The compiler calls it.</summary>
    /// <param name="value">A file, an activity, a text, a number, or a sequence of those.</param>
    /// <param name="format">The format of a number, or <c>raw</c> for text that is code.</param>
    public void AppendFormatted<T>(T value, string? format = null) => Parts.Add((value, format));
}
