namespace Swarm.Core.Messages;

/// <summary>An operator's request about another site.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Site">The other site's name.</param>
/// <param name="Bytes">The encoded request, whose digest the operator signed.</param>
public sealed record SiteRequest(SiteVerb Verb, string Site, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The most addresses of one site.</summary>
    public const int MaxAddresses = 16;

    /// <summary>This site's name, for an invitation or a link.</summary>
    public string OwnName { get; init; } = "";

    /// <summary>The terms; null only for <see cref="SiteVerb.Unlink"/>.</summary>
    public SiteTerms? Terms { get; init; }

    /// <summary>
    /// The digest of an invitation's secret, or for a link the other site's <see cref="SiteTrust.Authority"/>.
    /// </summary>
    public Digest Pin { get; init; }

    /// <summary>When an invitation expires, in microseconds since 1970.</summary>
    public long ExpiresMicros { get; init; }

    /// <summary>The addresses at which the inviting site is reached; empty for those of its members.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];
}
