using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Sites;

/// <summary>Estimates whether a linked site would run an activity, and how long it would take there and here.</summary>
/// <param name="settings">This agent's settings.</param>
/// <param name="state">The replicated state.</param>
/// <param name="sizeOf">The size of a path at an agent; null if it is unknown.</param>
internal sealed class SiteCosts(CoreSettings settings, ReplicatedState state, Func<DataRef.At, long?> sizeOf)
{
    // Two appends at each site, and the decision there.
    private const long DelegationMicros = 300_000;
    private const int RoundTrips = 5;
    private const long UnknownBytesPerSecond = 12_500_000;

    // How long agents leave an activity to a site that would finish it sooner.
    private const long PreferenceMicros = 1_500_000;

    // More placeholders might not fit into one message.
    private const int MaxOptionalInputs = 1000;

    /// <summary>The time that a delegation adds, apart from its data.</summary>
    internal static long OverheadMicros(SiteLink link) => DelegationMicros + (RoundTrips * link.Load.RoundTripMicros);

    /// <summary>The time to move data over a link.</summary>
    internal static long TransferMicros(SiteLink link, long bytes) => long.CreateSaturating(Int128.Min(
        long.MaxValue >> 16,
        (Int128)bytes * 1_000_000 / (link.Load.BytesPerSecond > 0 ? link.Load.BytesPerSecond : UnknownBytesPerSecond)));

    /// <summary>Why an activity may not go to a site, whatever that offers; null if it may.</summary>
    internal static string? GetStayReason(
        SiteLink link, CampaignGraph graph, CampaignOwner owner, ActivitySpec activity) =>
        DelegationRules.GetRefusalReason(graph, owner, activity, link.Site)
        ?? KeptData.GetRefusalReason(graph, activity)
        ?? (link is { HeardMicros: > 0, State: not LinkState.Unlinked, Offer.Protocol: < ProtocolVersion.Leases }
            ? "that site runs a release that would drop some of its settings; upgrade all agents there" : null);

    /// <summary>Why a site would not run an activity, by its last summary; null if it would.</summary>
    internal string? GetRefusalReason(SiteLink link, CampaignGraph graph, CampaignOwner owner, ActivitySpec activity) =>
        GetStayReason(link, graph, owner, activity)
        ?? (SpeedAt(link, owner, activity) > 0 ? null
            : link.State == LinkState.Unlinked ? "it has removed the link"
            : link.HeardMicros == 0 ? "it has not been reached yet"
            : IsForLocalAgent(activity.Placement) ? $"'{activity.Placement}' is an agent of this site"
            : link.Offer.QuotaMilliCores == 0
                ? $"it accepts no work; its operator can run 'swarm site set {state.Sites.Name} --cores N'"
            : activity.Resources.MilliCores > link.Offer.QuotaMilliCores
                ? $"its quota is {link.Offer.QuotaMilliCores / 1000.0:0.###} cores"
            : link.Offer.Agents is [(AgentId agent, Capabilities offered), ..]
                ? $"none of its agents would run it ({agent}: "
                    + $"{offered.GetRefusalReason(agent, RemoteOf(owner), DelegationRules.AsSeenThere(activity))})"
            : $"none of its agents has an 'allow' rule for {RemoteOf(owner).Name} or *@{state.Sites.Name}");

    /// <summary>The speed of the fastest agent that would run an activity at a site; 0 if none would.</summary>
    internal int SpeedAt(SiteLink link, CampaignOwner owner, ActivitySpec activity)
    {
        if (activity.Resources.MilliCores > link.Offer.QuotaMilliCores || IsForLocalAgent(activity.Placement))
        {
            return 0;
        }

        return DelegationRules.HostsOf(link, state.Sites.Name, owner, activity)
            .Select(one => one.SpeedPermille).DefaultIfEmpty().Max();
    }

    /// <summary>The cores that are free for this site at another.</summary>
    internal long FreeMilliCores(SiteLink link) =>
        Math.Min(link.Load.FreeMilliCores, link.Offer.QuotaMilliCores) - state.Ledger.HeldMilliCores(link.Holder.Agent);

    /// <summary>The bytes that would cross a link for an activity that runs at its site.</summary>
    internal long MoveBytes(SiteLink link, CampaignRecord campaign, int index) => long.CreateSaturating(
        Inputs(campaign, index).Where(input => input.At?.Site != link.Site).Sum(input => (double)input.Bytes));

    /// <summary>The time to bring the inputs that are at linked sites to this one, or through it to another.</summary>
    internal long FetchMicros(CampaignRecord campaign, int index, SiteLink? except = null) => Inputs(campaign, index)
        .Where(input => input.At is not null && input.At.Site != except?.Site).GroupBy(input => input.At!.Site)
        .Sum(inputs => inputs.First().At!.Load.RoundTripMicros
            + TransferMicros(inputs.First().At!, long.CreateSaturating(inputs.Sum(input => (double)input.Bytes))));

    /// <summary>When an activity would end at a site with a free core; null if it may not go there.</summary>
    /// <param name="link">The site.</param>
    /// <param name="campaign">The campaign.</param>
    /// <param name="index">The activity.</param>
    /// <param name="isOptional">Whether it could also run at this site.</param>
    internal long? FinishMicros(SiteLink link, CampaignRecord campaign, int index, bool isOptional)
    {
        ActivitySpec spec = campaign.Spec(index);
        if (link.State != LinkState.Connected || link.Offer.IsHourUsedUp
            || GetStayReason(link, campaign.Graph, campaign.Owner, spec) is not null
            || (isOptional && (!IsPortable(spec) || campaign.HasFailedAt(index, link.Holder.Agent)))
            || SpeedAt(link, campaign.Owner, spec) is not (> 0 and var speed))
        {
            return null;
        }

        // Results come home. Readers may follow it there, so half of their inputs are expected to.
        long back = state.History.OutputBytes(campaign.Graph, index) / (campaign.Graph.Children(index).IsEmpty ? 1 : 2);
        long move = TransferMicros(link, MoveBytes(link, campaign, index)) + TransferMicros(link, back)
            + FetchMicros(campaign, index, except: link);
        long run = state.History.ExpectedMicros(campaign.Graph, index, speed);

        // Delegating a brief activity costs both sites more than running it, unless that spares a transfer.
        return isOptional && Math.Max(run, FetchMicros(campaign, index)) < OverheadMicros(link)
            ? null : OverheadMicros(link) + move + run;
    }

    /// <summary>
    /// The unreachable site that has an input of an activity, and may still return; null if there is none.
    /// </summary>
    internal SiteLink? AwaitedBy(CampaignRecord campaign, int index) => state.Sites.IsEmpty ? null
        : Inputs(campaign, index).Select(input => input.At).FirstOrDefault(at => at?.State == LinkState.Unreachable);

    /// <summary>
    /// Whether this agent does not bid for an activity, because it waits for a site or is about to go to one.
    /// </summary>
    internal bool IsLeftToSite(CampaignRecord campaign, int index, long brokerMicros)
    {
        if (state.Sites.IsEmpty)
        {
            return false;
        }

        if (AwaitedBy(campaign, index) is not null)
        {
            return true;
        }

        if (brokerMicros - campaign.Activities[index].ReadyMicros >= PreferenceMicros)
        {
            return false;
        }

        long here = FetchMicros(campaign, index)
            + state.History.ExpectedMicros(campaign.Graph, index, settings.Capabilities.SpeedPermille);
        return state.Sites.Links.Any(link => here > OverheadMicros(link)
            && FreeMilliCores(link) >= campaign.Spec(index).Resources.MilliCores
            && FinishMicros(link, campaign, index, isOptional: true) < here);
    }

    // Local files, stored credentials and the names of agents mean something else at another site.
    private static bool IsPortable(ActivitySpec activity) =>
        activity.Inputs.Count <= MaxOptionalInputs && activity.Placement.Agent is null
        && !activity.Inputs.Any(input => input.Ref is DataRef.Uri { IsWeb: false })
        && !activity.Outputs.Any(output => output is DataRef.Uri or DataRef.At);

    private CampaignOwner RemoteOf(CampaignOwner owner) => CampaignOwner.Remote(owner.Name, state.Sites.Name);

    // While an agent of this site is down, its work must not go to another site's agent of the same name.
    private bool IsForLocalAgent(Placement placement) => placement is { Site: null, Agent: not null }
        && state.View.Members.Concat(state.Views.Roster.Departures.Select(departure => departure.Member))
            .Any(member => member.Capabilities.MatchesPlacement(member.Agent, placement));

    // Each input with the linked site that has it, or null for this one.
    private IEnumerable<(SiteLink? At, long Bytes)> Inputs(CampaignRecord campaign, int index)
    {
        foreach (ActivityInput input in campaign.Owner.Site is null ? campaign.Graph.Activities[index].Inputs : [])
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && campaign.Activities[producer] is { Outputs: { } files } made)
            {
                SiteLink? holder = campaign.IsBroughtHome(producer) ? null : state.Sites.Find(made.Holder);
                yield return (holder, files.BytesAt(output.Path));
            }
            else if (input.Ref is DataRef.At at)
            {
                SiteLink? link = at.Place.Site is { } site ? state.Sites.Find(site) : null;
                yield return (link, sizeOf(at) ?? settings.UnknownSizeBytes);
            }
            else if (input.Ref is DataRef.Relative relative)
            {
                IEnumerable<CarriedFile> bundled = campaign.Graph.FilesAt(relative.Path);
                yield return (null, long.CreateSaturating(bundled.Sum(file => (double)file.SizeBytes)));
            }
        }
    }
}
