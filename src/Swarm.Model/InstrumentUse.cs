namespace Swarm.Model;

/// <summary>An instrument that an activity has to itself while it runs (docs/design/instruments.md).</summary>
/// <param name="Name">Its name, which is the same for all users.</param>
/// <param name="Hold">What the activity does to its campaign's hold.</param>
internal sealed record InstrumentUse(string Name, HoldChange Hold = HoldChange.None)
{
    /// <summary>What a name may be, in words.</summary>
    internal const string NameRule = "1 to 32 letters, digits, '-' and '_'";

    private const string TagPrefix = "instrument-";

    /// <summary>The tag of an agent that has the instrument.</summary>
    internal string Tag => TagPrefix + Name;

    /// <summary>The instruments among an agent's tags.</summary>
    internal static IEnumerable<string> NamesIn(IEnumerable<string> tags) =>
        from tag in tags where tag.StartsWith(TagPrefix, StringComparison.Ordinal) select tag[TagPrefix.Length..];

    internal static bool IsName(string name) =>
        name.Length is > 0 and <= 32 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
}
