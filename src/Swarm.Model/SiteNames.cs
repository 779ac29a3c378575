namespace Swarm.Model;

/// <summary>The names of sites, and of the users of other sites.</summary>
internal static class SiteNames
{
    /// <summary>What precedes a site's name in placements, and where a site stands in the place of an agent.</summary>
    internal const string Prefix = "site:";

    /// <summary>What joins a user's name and that of the user's site.</summary>
    internal const char OwnerSeparator = '@';

    /// <summary>The rule for a name, for messages.</summary>
    internal const string Form = "1 to 24 of a-z, 0-9, '-' and '_', beginning with a letter or digit";

    private const int MaxLength = 24;

    internal static bool IsValid(string? name) => Names.IsToken(name, MaxLength);

    /// <summary>The name that a user of a site has at other sites.</summary>
    internal static string Owner(string user, string site) => $"{user}{OwnerSeparator}{site}";

    /// <summary>Whether a text has the form <c>user@site</c>.</summary>
    internal static bool IsOwner(string text) =>
        text.Split(OwnerSeparator) is [var user, var site] && AgentId.TryParse(user, out _) && IsValid(site);
}
