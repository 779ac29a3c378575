namespace Swarm.Core.Messages;

public closed partial record LogEntry
{
    /// <summary>An operator invites, links, changes or unlinks a site.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="Trust">For a link, the other site's trust list; null if the host found it invalid.</param>
    public sealed record SiteRequested(SiteRequest Request, SiteTrust? Trust) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"site {Digest.Of(Request.Bytes.Span)}";
    }

    /// <summary>An entry that a member appends about another site.</summary>
    /// <param name="Site">The site's name.</param>
    public closed record SiteEntry(string Site) : LogEntry;

    /// <summary>An invited site has presented the secret of its invitation, which cannot be used again.</summary>
    /// <param name="Site">The site's name.</param>
    /// <param name="Secret">The secret.</param>
    /// <param name="Trust">Its trust list; null if the host found it invalid.</param>
    public sealed record SiteJoined(string Site, Digest Secret, SiteTrust? Trust) : SiteEntry(Site);

    /// <summary>A linked site has a newer trust list.</summary>
    /// <param name="Site">The site's name.</param>
    /// <param name="Trust">The list; null if the host found that the signer did not sign it.</param>
    /// <param name="Signer">A root certificate of the previous list, in DER.</param>
    public sealed record SiteTrustUpdated(string Site, SiteTrust? Trust, ReadOnlyMemory<byte> Signer) : SiteEntry(Site);

    /// <summary>The state of a link.</summary>
    /// <param name="Site">The site's name.</param>
    /// <param name="Event">What happened.</param>
    public sealed record SiteReported(string Site, SiteEvent Event) : SiteEntry(Site)
    {
        /// <summary>The site's load, if it was heard.</summary>
        public SiteLoad Load { get; init; }

        /// <summary>Its capabilities; null if they have not changed.</summary>
        public SiteOffer? Offer { get; init; }
    }

    /// <summary>The gateway gives ready attempts to its site.</summary>
    public sealed record Delegated(string Site, IReadOnlyList<(ActivityId Activity, Attempt Attempt)> Attempts)
        : SiteEntry(Site);

    /// <summary>The gateway passes on the progress and the results of attempts that its site holds.</summary>
    public sealed record DelegationsReported(
        string Site, IReadOnlyList<RunReport> Progress, IReadOnlyList<RunResult> Results) : SiteEntry(Site);

    /// <summary>The gateway cancels campaigns that its site delegated and no longer wants.</summary>
    public sealed record HostingCanceled(string Site, IReadOnlyList<CampaignId> Campaigns) : SiteEntry(Site);

    /// <summary>The gateway deletes finished campaigns that its site delegated and no longer needs.</summary>
    public sealed record HostingReleased(string Site, IReadOnlyList<CampaignId> Campaigns) : SiteEntry(Site);
}
