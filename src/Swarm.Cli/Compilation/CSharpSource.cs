using System.Text;

namespace Swarm.Cli.Compilation;

/// <summary>A C# file, read once so that the compiler gets the content that was fingerprinted.</summary>
internal sealed record CSharpSource(string Path, byte[] Content)
{
    private const string LineEnds = "\r\n\u0085\u2028\u2029";

    /// <summary>Its <c>#:</c> directives. They precede the first token; the compiler refuses later ones.</summary>
    internal List<string> Directives()
    {
        using StreamReader reader = new(new MemoryStream(Content), Encoding.UTF8);
        List<string> directives = [];
        ReadOnlySpan<char> rest = reader.ReadToEnd();
        while (rest is ['#' or '\uFEFF', ..] or ['/', '/' or '*', ..] || (!rest.IsEmpty && char.IsWhiteSpace(rest[0])))
        {
            int length = rest switch
            {
                ['/', '*', .. var comment] => comment.IndexOf("*/") is >= 0 and int end ? end + 4 : rest.Length,
                ['#' or '/', ..] => rest.IndexOfAny(LineEnds) is >= 0 and int end ? end : rest.Length,
                _ => 1,
            };
            if (rest is ['#', ':', ..])
            {
                directives.Add(rest[..length].TrimEnd().ToString());
            }

            rest = rest[length..];
        }

        return directives;
    }
}
