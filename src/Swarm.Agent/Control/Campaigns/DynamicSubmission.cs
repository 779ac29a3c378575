using Swarm.Agent.Runtime;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Checks a submitted campaign for what a grown one may have, and for what must not enter the log.</summary>
internal static class DynamicSubmission
{
    // With what it generates, the campaign then stays below the limit of an encoded one.
    private const int MaxBytes = 64 << 20;

    /// <exception cref="CampaignInvalidException">It has such a thing.</exception>
    internal static void Require(CampaignDocument document)
    {
        IReadOnlyList<ActivitySpec> activities = document.Graph.Activities;
        List<CampaignProblem> problems =
        [
            .. WebhookAddress.ProblemsIn(activities.SelectMany(activity => activity.WithBodies())),
            .. activities.Where(IsGrown).Take(1).Select(activity => new CampaignProblem(
                activity.Name, "it is generated, or has generated others", "submit the campaign as it was written")),
        ];
        if (document.Bytes.Length > MaxBytes && activities.Any(activity => activity.Expansion is not null))
        {
            problems.Add(new CampaignProblem(
                null, $"a campaign that grows may have {MaxBytes >> 20} MiB when it is submitted", "split it"));
        }

        if (problems.Count > 0)
        {
            throw new CampaignInvalidException(problems);
        }
    }

    private static bool IsGrown(ActivitySpec activity) =>
        activity.GeneratedBy is not null
        || activity.Expansion is { IsDone: true } or { Generated: > 0 } or { SizeBytes: > 0 } or { Round: > 1 };
}
