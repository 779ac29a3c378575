namespace Swarm.Core.Authorisation;

/// <summary>The user who signed a campaign, with the groups that the swarm's CA gave that user.</summary>
/// <param name="Name">The user's name; empty if unsigned.</param>
/// <param name="Groups">The groups, in order.</param>
public sealed record CampaignOwner(string Name, IReadOnlyList<string> Groups)
{
    /// <summary>The group of the swarm's founders. By default, agents accept work only from this group.</summary>
    public const string Founders = "founder";

    /// <summary>The group that may cancel, retry and read other users' campaigns.</summary>
    public const string Operators = "operator";

    /// <summary>The group of colleagues, who get no access to an agent's account.</summary>
    public const string Sandboxed = "sandboxed";

    /// <summary>The owner of an unsigned request.</summary>
    public static CampaignOwner Anonymous { get; } = new("", []);

    /// <summary>
    /// The single identity shared by all users of a swarm that has no CA other than its founder's own.
    /// </summary>
    public static CampaignOwner Local { get; } = new("owner", [Founders, Operators]);

    /// <summary>The certificates and signature that prove the identity; null if there are none.</summary>
    public OwnerProof? Proof { get; init; }

    /// <summary>
    /// Why this agent could not verify the identity, as a clause; null if it could. The result is local and never
    /// logged, because agents may have different revocation lists.
    /// </summary>
    public string? VerificationError { get; init; }

    /// <summary>Whether the request was signed by a user.</summary>
    public bool IsNamed => Name.Length > 0;

    /// <summary>
    /// Whether the user reaches only their own data and what an operator has opened. Other users' programs can read
    /// all that their agent can, so such a limit would protect nothing.
    /// </summary>
    public bool IsConfined => IsInGroup(Sandboxed) && !IsInGroup(Operators);

    /// <summary>The site of a remote owner, whose name is <c>user@site</c>; null for a user of this swarm.</summary>
    public string? Site => Name.IndexOf(SiteNames.OwnerSeparator) is >= 0 and var at ? Name[(at + 1)..] : null;

    /// <summary>A user of a site as other sites know them. Of the groups, only "sandboxed" crosses sites.</summary>
    public static CampaignOwner Remote(string user, string site, bool isConfined = false) =>
        new(SiteNames.Owner(user, site), isConfined ? [Sandboxed] : []);

    public bool IsInGroup(string group) => Groups.Contains(group, StringComparer.Ordinal);

    public override string ToString() => IsNamed ? $"user {Name}" : "an anonymous user";
}
