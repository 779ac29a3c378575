namespace Swarm.Model;

/// <summary>The kinds of text that <see cref="ShellScanner"/> finds in a script.</summary>
internal enum ShellPart
{
    /// <summary>A backslash and the character after it.</summary>
    Escape,

    /// <summary>A backslash that joins two lines of a command.</summary>
    Continuation,

    SingleQuotes,

    /// <summary><c>$'…'</c>.</summary>
    DollarQuotes,

    DoubleQuotes,

    /// <summary><c>${…}</c>.</summary>
    Parameter,

    /// <summary>A subshell, an array or a substitution. The <c>$</c> before it is not included.</summary>
    Parentheses,

    /// <summary><c>((…))</c> and the parentheses in it. The <c>$</c> before it is not included.</summary>
    Arithmetic,

    Backquotes,

    /// <summary>Backquotes between double quotes. In them, <c>\"</c> is a double quote.</summary>
    QuotedBackquotes,

    Comment,

    /// <summary>The word after <c>&lt;&lt;</c>.</summary>
    Delimiter,

    /// <summary>A here-document, from the line break before it to the end of its delimiter.</summary>
    Document,

    /// <summary>The same with a quoted delimiter, so that the shell expands nothing in it.</summary>
    QuotedDocument,
}
