using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.State.Sites;

/// <summary>
/// Admits the campaigns that linked sites delegate, and makes this site's own name local in all others.
/// </summary>
internal static class HostingRules
{
    private const long HourMicros = 3_600_000_000;

    /// <summary>Applies a submission.</summary>
    internal static void Submit(
        SiteTable sites, CampaignLedger ledger, LogEntry.CampaignSubmitted submitted, long micros, ApplyResult applied)
    {
        if (submitted.Owner.Site is not { } site)
        {
            ledger.Submit(Localise(sites, submitted), applied);
            return;
        }

        SiteLink? link = sites.Find(site);
        applied.IgnoreReason = link is null ? "its site is not linked"
            : GetRefusalReason(link, submitted) ?? GetDelay(sites, ledger, link, submitted.Graph, micros);
        if (applied.IgnoreReason is null)
        {
            ledger.Submit(submitted, applied);
        }

        if (applied.Accepted is not null)
        {
            sites.WorkOf(site).Hosted.Add(submitted.Graph.Id);
            sites.Set(link! with { Accepted = (micros / HourMicros, CountIn(link, micros) + 1) });
        }
    }

    /// <summary>
    /// A submission with what names this site made local. It is unchanged if the result would be invalid.
    /// </summary>
    internal static LogEntry.CampaignSubmitted Localise(SiteTable sites, LogEntry.CampaignSubmitted submitted)
    {
        try
        {
            return sites.Name.Length > 0 && SiteReferences.SeenFrom(sites.Name, submitted.Graph) is var local
                && local != submitted.Graph ? submitted with { Graph = local, HasOtherGraph = true } : submitted;
        }
        catch (CampaignInvalidException)
        {
            return submitted;
        }
    }

    /// <summary>
    /// Why a delegated campaign can never be admitted; null if it can. The host checks the signature, up to the root
    /// that ends the proof.
    /// </summary>
    internal static string? GetRefusalReason(SiteLink link, LogEntry.CampaignSubmitted submitted) =>
        submitted.Owner.Proof?.Certificates is not [.., var root] || !link.Trust.Roots.Contains(Digest.Of(root.Span))
            ? $"the authority of site {link.Site} did not sign it"
        : !Delegation.IsIdOf(link.Site, submitted.Graph.Id) || !IsOneActivity(submitted.Graph)
            ? "it is not a single delegated activity"
        : submitted.Graph.Activities[^1].Resources.MilliCores > link.Terms.MilliCores
            ? $"it needs more than the quota of {link.Terms.MilliCores / 1000.0:0.###} cores"
        : null;

    /// <summary>Why a delegated campaign has to wait for the quota; null if it need not.</summary>
    internal static string? GetDelay(
        SiteTable sites, CampaignLedger ledger, SiteLink link, CampaignGraph graph, long brokerMicros)
    {
        SortedSet<CampaignId> hosted = sites.WorkOf(link.Site).Hosted;
        long milliCores = hosted.Select(id => ledger.Find(id)!.Graph).Append(graph)
            .Sum(one => (long)one.Activities[^1].Resources.MilliCores);
        return milliCores > link.Terms.MilliCores || hosted.Count >= SiteTerms.MaxDelegations
                ? $"the quota of {link.Terms.MilliCores / 1000.0:0.###} cores is in use"
            : GetHourlyDelay(link, brokerMicros);
    }

    /// <summary>Why nothing is admitted before the next hour; null if something may be.</summary>
    internal static string? GetHourlyDelay(SiteLink link, long brokerMicros) =>
        CountIn(link, brokerMicros) >= link.Terms.PerHour
            ? $"the quota of {link.Terms.PerHour} activities an hour is used up" : null;

    private static int CountIn(SiteLink link, long micros) =>
        link.Accepted.Hour == micros / HourMicros ? link.Accepted.Count : 0;

    // A repeatable activity could get another user's result, and a generator could add any activity.
    private static bool IsOneActivity(CampaignGraph graph) =>
        graph.Settings is { ResumeFrom: null, Priority: 0 }
        && graph.Activities.All(one => one is { Expansion: null, Hook: null, NeedsApproval: false, GeneratedBy: null })
        && graph.Activities[^1] is { Provided: null, IsRepeatable: false, Retries: 0, Plugin: not Expansion.Plugin }
        && graph.Activities.All(one => one is { Instrument: null, Service: null })
        && !SiteReferences.AreIn(graph.Activities[^1])
        && graph.Activities.SkipLast(1).All(one => one is { Provided: not null, Inputs.Count: 0, After.Count: 0 })
        && graph.Files.All(file => file.Source.Length == 0);
}
