namespace Swarm.Model;

/// <summary>Validation rules for names.</summary>
internal static class Names
{
    /// <summary>The maximum length of an activity name.</summary>
    internal const int MaxActivityName = 128;

    /// <summary>
    /// Whether a text is a lowercase token that is safe as a file name, a NATS subject token and a URI scheme.
    /// </summary>
    internal static bool IsToken(string? text, int maxLength)
    {
        if (string.IsNullOrEmpty(text) || text.Length > maxLength || text[0] is '-' or '_')
        {
            return false;
        }

        foreach (char c in text)
        {
            if (!char.IsAsciiLetterLower(c) && !char.IsAsciiDigit(c) && c is not ('-' or '_'))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a text has a control character.</summary>
    internal static bool HasControl(ReadOnlySpan<char> text) =>
        text.ContainsAnyInRange('\0', '\x1f') || text.ContainsAnyInRange('\x7f', '\x9f');

    /// <summary>Describes the problem with an activity or campaign name; null if it is valid.</summary>
    internal static string? ProblemOf(string name)
    {
        if (string.IsNullOrWhiteSpace(name))
        {
            return "is empty";
        }

        if (name.Length > MaxActivityName)
        {
            return $"has {name.Length} characters; {MaxActivityName} are allowed";
        }

        if (HasControl(name))
        {
            return "contains a control character";
        }

        return name.Contains('/') || name.Contains('\\') || name is "." or ".."
            ? "looks like a path; a name has no '/' or '\\'"
            : null;
    }
}
