namespace Swarm.Plugins.Movers;

/// <summary>The <c>owners</c> of a credential: user names, <c>@GROUP</c> and <c>*</c>.</summary>
internal static class OwnerList
{
    /// <summary>The remedy for an empty list.</summary>
    internal const string Required = "owners is empty: list user names, @GROUP or \"*\"";

    /// <summary>
    /// Whether the list includes an owner. An unverified owner is never included, and a user of another site only as
    /// <c>user@SITE</c> or <c>*@SITE</c>.
    /// </summary>
    internal static bool Includes(IReadOnlyList<string> owners, DataOwner owner) =>
        owner.Name.Length > 0
        && owners.Any(one => one == Everyone(owner)
            || (one is ['@', ..] ? Everyone(owner) == "*" && owner.Groups.Contains(one[1..]) : one == owner.Name));

    private static string Everyone(DataOwner owner) =>
        owner.Name.IndexOf('@', StringComparison.Ordinal) is >= 0 and var at ? $"*{owner.Name[at..]}" : "*";
}
