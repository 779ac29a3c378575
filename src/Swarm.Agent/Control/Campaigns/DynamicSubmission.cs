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
        IReadOnlyList<ActivitySpec> activities = document.Graph.Latest;
        ProblemList programs = new();
        Appender.CheckPrograms(activities, document.Graph.Settings.IsOpen ? 1 : 0, programs);
        List<CampaignProblem> problems =
        [
            .. programs.Kept,
            .. WebhookAddress.ProblemsIn(activities.SelectMany(activity => activity.WithBodies())),
            .. activities.Where(IsGrown).Take(1).Select(activity => new CampaignProblem(
                activity.Name, "it is generated, or has generated others", "submit the campaign as it was written")),
        ];
        if (document.Bytes.Length > MaxBytes
            && (document.Graph.Settings.IsOpen || activities.Any(activity => activity.Expansion is not null)))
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
        activity.IsGrown || activity is not { Append: 0, IsUnsigned: false };
}
