namespace Swarm.Model;

/// <summary>Where an activity may run: anywhere, at one agent, at agents with a tag, or at a linked site.</summary>
/// <param name="Agent">The name or alias of the only agent that may run it, or null.</param>
/// <param name="Tag">A tag that the agent must have, or null.</param>
public sealed record Placement(string? Agent = null, string? Tag = null)
{
    private const string TagPrefix = "tag:";
    internal const string GroupPrefix = "group:";

    /// <summary>No placement constraint.</summary>
    public static Placement Anywhere { get; } = new();

    /// <summary>The site to which the agent or tag belongs; null if none is named.</summary>
    public string? Site { get; init; }

    /// <summary>The group of workers that it names, or null. It is kept as a tag that no agent can have.</summary>
    internal string? Group =>
        Tag?.StartsWith(GroupPrefix, StringComparison.Ordinal) == true ? Tag[GroupPrefix.Length..] : null;

    /// <summary>The same placement as its site sees it.</summary>
    internal Placement WithoutSite => Site is null ? this : new Placement(Agent, Tag);

    /// <summary>
    /// Parses <c>NAME</c>, <c>tag:NAME</c>, <c>site:SITE</c>, <c>site:SITE/NAME</c> or <c>site:SITE/tag:NAME</c>; empty
    /// means anywhere.
    /// </summary>
    /// <exception cref="FormatException">The text is none of these.</exception>
    public static Placement Parse(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return Anywhere;
        }

        if (!text.StartsWith(SiteNames.Prefix, StringComparison.Ordinal))
        {
            return ParseLocal(text);
        }

        string[] parts = text[SiteNames.Prefix.Length..].Split('/', 2);
        return SiteNames.IsValid(parts[0])
            ? (parts is [_, var rest] ? ParseLocal(rest) : Anywhere) with { Site = parts[0] }
            : throw new FormatException(
                $"'{Printable.Of(text)}' names no valid site: write 'site:NAME', with {SiteNames.Form}");
    }

    /// <summary>Formats the placement as <see cref="Parse"/> accepts it.</summary>
    public override string ToString()
    {
        string local = Group is not null ? Tag! : Tag is not null ? TagPrefix + Tag : Agent ?? "";
        return Site is null ? local : SiteNames.Prefix + RefPath.Join(Site, local);
    }

    /// <summary>Also parses <c>group:NAME</c>, which can place an activity, but not a file.</summary>
    internal static Placement ParseForActivity(string? text) =>
        text?.StartsWith(GroupPrefix, StringComparison.Ordinal) == true
        && Names.IsToken(text[GroupPrefix.Length..], AgentId.MaxLength) ? new Placement(Tag: text) : Parse(text);

    private static Placement ParseLocal(string text)
    {
        bool tag = text.StartsWith(TagPrefix, StringComparison.Ordinal);
        string name = tag ? text[TagPrefix.Length..] : text;
        return Names.IsToken(name.ToLowerInvariant(), AgentId.MaxLength)
            ? tag ? new Placement(Tag: name) : new Placement(Agent: name)
            : throw new FormatException(
                $"'{Printable.Of(text)}' is not a valid placement: write an agent's name or 'tag:NAME'");
    }
}
