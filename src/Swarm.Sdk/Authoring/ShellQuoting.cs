namespace Swarm.Sdk.Authoring;

/// <summary>Says how each position of a POSIX shell script is quoted.</summary>
internal sealed class ShellQuoting
{
    private static readonly string[] s_shells = ["sh", "bash", "dash", "ash", "ksh", "mksh", "zsh"];

    private readonly Context[] _contexts;

    internal ShellQuoting(string script)
    {
        _contexts = new Context[script.Length];
        foreach ((ShellPart part, Range range) in new ShellScanner(script).Parts)
        {
            if (ContextIn(part) is { } context)
            {
                _contexts.AsSpan(range).Fill(context);
            }
        }
    }

    private enum Context
    {
        Unquoted,
        SingleQuotes,
        DollarQuotes,
        DoubleQuotes,
        QuotedHereDocument,
    }

    /// <summary>Whether an interpreter reads the language of POSIX shells.</summary>
    internal static bool IsPosix(string shell) => s_shells.Contains(RefPath.BaseName(shell));

    /// <summary>Whether a position is outside all quotes and here-documents.</summary>
    internal bool IsUnquoted(int position) => _contexts[position] == Context.Unquoted;

    /// <summary>The text that expands variables at a position without splitting them; null if there is none.</summary>
    internal string? Embed(string expansion, int position) => _contexts[position] switch
    {
        Context.Unquoted => $"\"{expansion}\"",
        Context.SingleQuotes => $"'\"{expansion}\"'",
        Context.DollarQuotes => $"'\"{expansion}\"$'",
        Context.DoubleQuotes => expansion,
        _ => null,
    };

    // Null for a part that is quoted like the text around it. A command substitution splits words again.
    private static Context? ContextIn(ShellPart part) => part switch
    {
        ShellPart.Parentheses or ShellPart.Arithmetic or ShellPart.Backquotes or ShellPart.QuotedBackquotes =>
            Context.Unquoted,
        ShellPart.SingleQuotes => Context.SingleQuotes,
        ShellPart.DollarQuotes => Context.DollarQuotes,
        ShellPart.DoubleQuotes or ShellPart.Document => Context.DoubleQuotes,
        ShellPart.QuotedDocument => Context.QuotedHereDocument,
        _ => null,
    };
}
