using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>What a secret looks like: the names that introduce one, and the shapes of well-known tokens.</summary>
/// <remarks>The patterns have no lookaround, so that the engine that takes linear time can run them.</remarks>
internal static partial class SecretPatterns
{
    /// <summary>The name of a variable, key or flag whose value is a secret. Match it ignoring case.</summary>
    internal const string Name = $@"[a-z0-9_.-]*(?:(?:{Words}){NextWords}|(?:{LastWords})[0-9]*)";

    /// <summary>
    /// A <see cref="Name"/>, or one that more often has a harmless value, such as <c>--sort-key</c>. It is for text
    /// that may lose too much.
    /// </summary>
    internal const string PossibleName = $@"(?:{Name}|[a-z0-9_.-]*(?:[_-]keys?|signatures?|tokens){NextWords})";

    /// <summary>What every <see cref="Name"/> contains.</summary>
    internal const string NameWord = $"{Words}|{LastWords}";

    /// <summary>A token or key that its form gives away. Case matters.</summary>
    internal const string Token =
        @"\b(?:(?:AKIA|ASIA)[A-Z0-9]{12,}|eyJ[A-Za-z0-9_-]{8,}[A-Za-z0-9_.-]*"
        + "|(?:" + TokenPrefixes + ")[A-Za-z0-9_-]{8,}"
        + @"|swarm-worker-1\.[A-Za-z0-9_-]{8,}[A-Za-z0-9_.-]*"
        + @"|(?:sk-[A-Za-z0-9]{12,}|(?:hf|npm)_[A-Za-z0-9]{20,}|AIza[A-Za-z0-9_-]{20,})[A-Za-z0-9_-]*)"
        + @"|-----BEGIN [A-Z ]+-----(?s:.*?-----END [A-Z ]+-----|.*)";

    /// <summary>How every <see cref="Token"/> begins.</summary>
    internal const string TokenStart =
        $@"\b(?:AKIA|ASIA|eyJ|{TokenPrefixes}|swarm-worker-1|sk-|hf_|npm_|AIza)|-----BEGIN ";

    private const string TokenPrefixes =
        "gh[pousr]_|github_pat_|glpat-|sk-(?:proj|ant|svcacct|admin|or)-|xox[a-z]-|swarm-(?:join|site)-";

    // These count anywhere in a name, unless the word goes on: 'tokenizer' and 'secretome' are harmless.
    private const string Words =
        "token|secrets?|passw(?:or)?ds?|passphrase|credentials?|cookies?|access[_-]?signature"
        + "|(?:api|access|private|secret|auth|account|client|licen[sc]e|encryption|signing)[_-]?keys?";

    private const string NextWords = "(?:(?:[0-9_.-]|(?-i:[A-Z][a-z]))[a-z0-9_.-]*)?";

    // These count only as the whole last word: 'bypass' and 'pass_rate' are harmless.
    private const string LastWords = @"(?:\b|_)(?:pass|pwd|auth)|(?:ssh|db|pg)pass|(?-i:[A-Z0-9]_KEY)";

    /// <summary>Whether a name and its value are an ordinary setting after all, such as <c>-pass 2</c>.</summary>
    internal static bool IsHarmless(ReadOnlySpan<char> nameAndValue) => Harmless().IsMatch(nameAndValue);

    [GeneratedRegex(
        @"^[\s=""']*(?:[a-z0-9_.-]*(?:pass|auth)[""']?\s*[=:\s]\s*(?:[0-9]{1,2}|true|false|yes|no|none),?|pwd[=:]/\S*"
        + @"|[a-z0-9_.-]*[_-](?:file|path|dir|stdin|length|limit|count)[=\s]\s*[a-z0-9_./~-]+)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex Harmless();
}
