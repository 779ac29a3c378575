namespace Swarm.Sdk.Authoring;

/// <summary>Tells whether a key in a file of parameters was meant as a parameter of another name.</summary>
internal static class KeySpelling
{
    /// <summary>
    /// Whether each part of the key differs from the name's only by a typing error, case or separators. Short parts
    /// get less tolerance, because <c>k</c> is no misspelling of <c>n</c>.
    /// </summary>
    internal static bool IsMisspelling(string key, string name)
    {
        (string[] typed, string[] meant) = (Plain(key).Split('.'), Plain(name).Split('.'));
        return string.Concat(typed) == string.Concat(meant)
            || (typed.Length == meant.Length && typed.Zip(meant).All(part => IsTypo(part.First, part.Second)));
    }

    /// <summary>Whether the key is misspelt, or is the name in another section.</summary>
    internal static bool Resembles(string key, string name) =>
        IsMisspelling(key, name) || IsMisspelling(key.Split('.')[^1], name.Split('.')[^1]);

    /// <summary>Whether the key is in a section that has the name.</summary>
    internal static bool IsInSection(string key, string name) =>
        ParameterDraft.KeyOf(key).StartsWith($"{ParameterDraft.KeyOf(name)}.", StringComparison.Ordinal);

    private static string Plain(string name) => string.Concat(name.Split('-', '_', ' ')).ToUpperInvariant();

    // Two swapped letters are one error, although their edit distance is 2.
    private static bool IsTypo(string typed, string meant) => Math.Abs(typed.Length - meant.Length) <= 2
        && EditDistance.Of(typed, meant) switch
        {
            0 => true,
            1 => meant.Length >= 3,
            2 => meant.Length >= 7 || (meant.Length >= 3 && typed.Order().SequenceEqual(meant.Order())),
            _ => false,
        };
}
