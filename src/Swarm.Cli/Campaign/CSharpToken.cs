namespace Swarm.Cli.Campaign;

/// <summary>A piece of C# source. The texts of all pieces are the source again, even if it does not compile.</summary>
/// <param name="Text">A word, a number, a comment, a string, blanks, or one other character.</param>
internal sealed record CSharpToken(string Text)
{
    /// <summary>How a string begins, with its <c>$</c> and <c>@</c>; empty for any other piece.</summary>
    internal string Open { get; private init; } = "";

    /// <summary>How a string ends; empty if it does not.</summary>
    internal string Close { get; private init; } = "";

    /// <summary>The interpolated expressions of a string with their braces, as ranges of its content.</summary>
    internal IReadOnlyList<Range> Holes { get; private init; } = [];

    /// <summary>What is between the quotes of a string.</summary>
    internal string Content => Text[Open.Length..^Close.Length];

    internal bool IsString => Open.Length > 0;

    /// <summary>Whether it is a comment or a directive.</summary>
    internal bool IsComment => Text is ['/', '/' or '*', ..] or ['#', ..];

    internal bool IsWord => IsWordPart(Text[0]);

    /// <summary>Splits source code.</summary>
    internal static List<CSharpToken> Split(string source)
    {
        List<CSharpToken> tokens = [];
        for (int at = 0; at < source.Length; at += tokens[^1].Text.Length)
        {
            tokens.Add(Next(source.AsSpan(at)));
        }

        return tokens;
    }

    private static bool IsWordPart(char c) => char.IsLetterOrDigit(c) || c == '_';

    private static CSharpToken Next(ReadOnlySpan<char> rest)
    {
        int prefix = Count(rest, c => c is '$' or '@');
        if (rest[prefix..] is ['"', ..])
        {
            return NextString(rest, prefix);
        }

        int length = rest switch
        {
            ['/', '/', ..] or ['#', ..] => Count(rest, c => c != '\n'),
            ['/', '*', ..] => rest[2..].IndexOf("*/") is >= 0 and int end ? end + 4 : rest.Length,
            ['\'', '\\', _, '\'', ..] => 4,
            ['\'', _, '\'', ..] => 3,
            _ => Math.Max(1, Math.Max(Count(rest, IsWordPart), Count(rest, char.IsWhiteSpace))),
        };
        return new CSharpToken(rest[..length].ToString());
    }

    private static CSharpToken NextString(ReadOnlySpan<char> rest, int prefix)
    {
        bool isVerbatim = rest[..prefix].Contains('@');
        int dollars = rest[..prefix].Count('$');
        int quotes = !isVerbatim && Count(rest[prefix..], c => c == '"') is >= 3 and int many ? many : 1;
        string open = rest[..(prefix + quotes)].ToString();
        string close = open[prefix..];
        ReadOnlySpan<char> body = rest[open.Length..];
        List<Range> holes = [];
        int at = 0;
        while (at < body.Length)
        {
            bool isEscape = body[at..] switch
            {
                ['\\', _, ..] => !isVerbatim,
                ['"', '"', ..] => isVerbatim,
                ['{', '{', ..] => dollars > 0,
                _ => false,
            };
            if (quotes == 1 && isEscape)
            {
                at += 2;
            }
            else if (body[at..].StartsWith(close))
            {
                return new CSharpToken($"{open}{body[..at]}{close}") { Open = open, Close = close, Holes = holes };
            }
            else if (dollars > 0 && Count(body[at..], c => c == '{') == dollars)
            {
                holes.Add(at..(at += HoleLength(body[at..])));
            }
            else
            {
                at++;
            }
        }

        return new CSharpToken(rest.ToString()) { Open = open, Holes = holes };
    }

    private static int HoleLength(ReadOnlySpan<char> hole)
    {
        (int at, int depth) = (0, 0);
        do
        {
            // A format such as "#.0" is no directive.
            string next = hole[at] == '#' ? "#" : Next(hole[at..]).Text;
            depth += next switch { "{" => 1, "}" => -1, _ => 0 };
            at += next.Length;
        }
        while (depth > 0 && at < hole.Length);
        return at;
    }

    private static int Count(ReadOnlySpan<char> text, Func<char, bool> isCounted)
    {
        int count = 0;
        while (count < text.Length && isCounted(text[count]))
        {
            count++;
        }

        return count;
    }
}
