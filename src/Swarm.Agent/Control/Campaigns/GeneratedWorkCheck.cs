using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Finds generated activities that the policy of every capable member forbids, so that their generator fails.
/// Each agent still checks its own <c>allow</c> before it runs one.
/// </summary>
internal static class GeneratedWorkCheck
{
    // The event loop waits while a batch is checked.
    private const int BatchSize = 256;

    /// <summary>The problems of the first batch that has any.</summary>
    internal static async Task<CampaignProblem[]> RunAsync(
        ICoreReader reader,
        CampaignOwner owner,
        IEnumerable<ActivitySpec> activities,
        CancellationToken cancellationToken)
    {
        foreach (ActivitySpec[] batch in activities.Chunk(BatchSize))
        {
            CampaignProblem[] problems = await reader.QueryAsync(
                (core, _) => batch.Select(one => ProblemOf(one, owner, core.Queries))
                    .OfType<CampaignProblem>().ToArray(),
                cancellationToken);
            if (problems.Length > 0)
            {
                return problems;
            }
        }

        return [];
    }

    // Without a capable member it waits, as a submitted activity does while its agent restarts.
    private static CampaignProblem? ProblemOf(ActivitySpec activity, CampaignOwner owner, CoreQueries queries) =>
        queries.View.Members.Any(member => queries.GetRefusalReason(member, owner, activity) is null) ? null
        : queries.View.Members.FirstOrDefault(
            member => member.Capabilities.CanRun(member.Agent, activity with { GeneratedBy = null })) is Member capable
            ? new CampaignProblem(
                activity.Name,
                $"no agent may run it ({capable.Agent}: {queries.GetRefusalReason(capable, owner, activity)})",
                "change it, or ask an operator")
        : null;
}
