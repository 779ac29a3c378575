namespace Swarm.Sdk.Authoring;

/// <summary>Tells whether a key in a file of parameters was meant as a parameter of another name.</summary>
internal static class KeySpelling
{
    /// <summary>
    /// Whether each part of the key differs from the name's only by one typing error, case or separators. Another
    /// number is no typing error: <c>read2</c> is a setting of its own beside <c>read1</c>.
    /// </summary>
    internal static bool IsMisspelling(string key, string name) =>
        IsClose(key, name) && key.Where(char.IsAsciiDigit).SequenceEqual(name.Where(char.IsAsciiDigit));

    /// <summary>Whether the key is close to the name, in any section.</summary>
    internal static bool Resembles(string key, string name) =>
        IsClose(key, name) || IsClose(key.Split('.')[^1], name.Split('.')[^1]);

    /// <summary>Whether the key is in a section that has the name.</summary>
    internal static bool IsInSection(string key, string name) =>
        ParameterDraft.KeyOf(key).StartsWith($"{ParameterDraft.KeyOf(name)}.", StringComparison.Ordinal);

    private static string Plain(string name) => string.Concat(name.Split('-', '_', ' ')).ToUpperInvariant();

    private static bool IsClose(string key, string name)
    {
        (string[] typed, string[] meant) = (Plain(key).Split('.'), Plain(name).Split('.'));
        return string.Concat(typed) == string.Concat(meant)
            || (typed.Length == meant.Length && typed.Zip(meant).All(part => IsTypo(part.First, part.Second)));
    }

    // Two swapped letters are one error, although their edit distance is 2. 'k' is no misspelling of 'n'.
    private static bool IsTypo(string typed, string meant) => typed == meant
        || (meant.Length >= 3 && Math.Abs(typed.Length - meant.Length) <= 1
            && EditDistance.Of(typed, meant) <= (typed.Order().SequenceEqual(meant.Order()) ? 2 : 1));
}
