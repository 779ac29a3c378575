namespace Swarm.Dashboard.Pages;

/// <summary>The last lines of an attempt's standard output, followed by those of its standard error.</summary>
/// <param name="IsCut">Whether earlier output is missing.</param>
public sealed record LogLines(IReadOnlyList<(string Text, bool IsError)> Lines, bool IsCut)
{
    /// <summary>The limit for each stream. One more is requested, which shows whether any are left out.</summary>
    public const int MaxLines = 2000;

    // The string's header and its place in the list, in characters.
    private const int LineOverhead = 20;

    /// <summary>The memory that it takes, in characters.</summary>
    internal long Size { get; } = Lines.Sum(line => (long)line.Text.Length + LineOverhead);

    internal static LogLines Of(LogTail tail)
    {
        (string[] output, string[] error) = (Split(tail.Output), Split(tail.Error));
        return new LogLines(
            [
                .. output.TakeLast(MaxLines).Select(line => (line, false)),
                .. error.TakeLast(MaxLines).Select(line => (line, true)),
            ],
            tail.IsCut || Math.Max(output.Length, error.Length) > MaxLines);
    }

    // Progress bars redraw one line with carriage returns.
    private static string[] Split(string text) => text.Length == 0 ? []
        : [.. text[..(text[^1] == '\n' ? ^1 : ^0)].Split('\n').Select(line => line.TrimEnd('\r').Replace('\r', ' '))];
}
