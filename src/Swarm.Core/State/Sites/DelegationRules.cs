using Swarm.Core.Authorisation;
using Swarm.Core.Views;

namespace Swarm.Core.State.Sites;

/// <summary>Which activities may go to another site. Replay depends on these rules.</summary>
internal static class DelegationRules
{
    /// <summary>Why an activity may not go to a site, whatever that site offers; null if it may.</summary>
    internal static string? GetRefusalReason(
        CampaignGraph graph, CampaignOwner owner, ActivitySpec activity, string site) =>
        owner.Site is not null ? "work that another site delegated is not passed on"
        : graph.Settings.StaysAtSite ? "its campaign stays at this site"
        : activity.Steers is not null ? "it stays at this site"
        : activity is not { StartsOnce: false, Pause: null, Instrument: null, Service: null }
            ? "only this site's log decides when it may start"
        : activity.Automatic != AutomaticLimits.None ? "its automatic limits follow the runs at this site"
        : activity.Copies > 1 ? "the copies of its outputs are made only at this site"
        : activity.Placement.Site is { } other && other != site ? $"it is placed on '{activity.Placement}'"
        : activity is not { Plugin: not Expansion.Plugin, Hook: null, NeedsApproval: false }
            ? "generators, joins, hooks and approvals run at their campaign's site"
        : activity.Inputs.FirstOrDefault(input => input.Ref is DataRef.Folder) is { } folder
            ? $"it reads '{Printable.Of($"{folder.Ref}", 100)}', a folder of the agent that runs it"
        : graph.Settings.KeptAtSite.FirstOrDefault(data => Touches(activity, data)) is { } kept
            ? $"'{Printable.Of(kept.Redacted, 100)}' is kept at this site"
        : activity.StaysAtSite
            ? "it stays at this site, by StayAtSite() or because its program may have read kept data; if it holds "
                + $"none, add .On(\"site:{site}\")"
        : null;

    /// <summary>The agents of a site that would run an activity, or whose pilots would, by its last summary.</summary>
    internal static IEnumerable<Capabilities> HostsOf(
        SiteLink link, string ownSite, CampaignOwner owner, ActivitySpec activity)
    {
        (CampaignOwner remote, ActivitySpec there) = (CampaignOwner.Remote(owner.Name, ownSite), AsSeenThere(activity));
        return link.Offer.Agents
            .Where(one => one.Capabilities.CanRun(one.Agent, remote, there)
                || one.Capabilities.Pilots?.From(one.Capabilities).CanRun(default, remote, there) == true)
            .Select(one => one.Capabilities);
    }

    /// <summary>An activity as the agents of another site match it.</summary>
    internal static ActivitySpec AsSeenThere(ActivitySpec activity) =>
        activity is { Placement.Site: null, IsGenerated: false } ? activity
            : activity with { Placement = activity.Placement.WithoutSite, GeneratedBy = null, IsUnsigned = false };

    private static bool Touches(ActivitySpec activity, DataRef kept) =>
        (kept is DataRef.Output output && output.Activity == activity.Name)
        || activity.Inputs.Select(input => input.Ref).Concat(activity.Outputs)
            .Any(data => DataOverlap.Overlap(data, kept));
}
