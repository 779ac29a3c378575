using Swarm.Core.Messages;

namespace Swarm.Core.State.Sites;

/// <summary>An invitation that has not been used.</summary>
/// <param name="Site">The name that the invited site will have.</param>
/// <param name="Pin">The digest of the secret.</param>
/// <param name="ExpiresMicros">When it expires, in broker time.</param>
/// <param name="Terms">The terms of the link.</param>
/// <param name="Addresses">The addresses to announce; empty for those of the members.</param>
public sealed record SiteInvitation(
    string Site, Digest Pin, long ExpiresMicros, SiteTerms Terms, IReadOnlyList<string> Addresses);
