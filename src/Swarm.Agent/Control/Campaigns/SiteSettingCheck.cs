using Swarm.Core.Authorisation;
using Swarm.Core.Local.Sites;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Finds the activities that can run only at an older linked site, and lose a setting there.</summary>
internal static class SiteSettingCheck
{
    private const int MaxKinds = 1000;

    /// <summary>One warning for each kind of loss.</summary>
    /// <exception cref="CampaignInvalidException">An activity could not finish without the setting.</exception>
    internal static IReadOnlyList<string> Run(CampaignGraph graph, CampaignOwner owner, CoreQueries queries)
    {
        if (queries.Sites.Links.All(link => link.Offer.ContinuesAttempts))
        {
            return [];
        }

        graph = SiteReferences.SeenFrom(queries.Sites.Name, graph);
        ActivitySpec[] leaving =
        [
            .. graph.Latest.SelectMany(activity => activity.WithBodies())
                .Where(spec => SiteSupport.GetLoss(spec) is not null)
                .DistinctBy(spec => (
                    spec.Plugin, spec.Placement, spec.Resources, SiteSupport.GetLoss(spec),
                    SiteSupport.SpansAttempts(spec)))
                .Take(MaxKinds)
                .Where(spec => MustLeave(graph, owner, spec, queries)),
        ];
        CampaignProblem[] problems =
        [
            .. leaving.Where(SiteSupport.SpansAttempts).Select(spec => new CampaignProblem(
                spec.Name,
                "it would run at a linked site, where a retry after its time limit does not continue from its "
                + "checkpoint",
                "upgrade all agents of both sites, or run it at this site")),
        ];
        if (problems.Length > 0)
        {
            throw new CampaignInvalidException(problems);
        }

        return
        [
            .. leaving.DistinctBy(SiteSupport.GetLoss).Select(spec =>
                $"'{Printable.Of(spec.Name, 60)}' runs at a linked site, where {SiteSupport.GetLoss(spec)}; run it at "
                + "this site if that matters, or upgrade all agents of both sites"),
        ];
    }

    private static bool MustLeave(CampaignGraph graph, CampaignOwner owner, ActivitySpec spec, CoreQueries queries) =>
        queries.View.Members.All(member => queries.GetRefusalReason(member, owner, spec) is not null)
        && queries.Sites.Links.Any(
            link => !link.Offer.ContinuesAttempts && queries.Sites.GetRefusalReason(link, graph, owner, spec) is null);
}
