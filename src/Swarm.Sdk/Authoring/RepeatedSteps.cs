namespace Swarm.Sdk.Authoring;

/// <summary>Finds the steps that were added again with the same keys, usually in a loop that gives them none.</summary>
internal static class RepeatedSteps
{
    /// <summary>One problem for each such step.</summary>
    internal static IEnumerable<CampaignProblem> In(Campaign campaign) =>
        ProfileBinder.WithBodies(campaign).Select(activity => activity.Draft).Where(draft => draft.Repeats > 0)
            .DistinctBy(draft => draft.Step).Select(ProblemOf);

    private static CampaignProblem ProblemOf(ActivityDraft first)
    {
        string step = StepBuilder.Describe(first.Step, first.Keys!);
        return new CampaignProblem(
            first.Name,
            $"its name is taken by another activity, because {step} is added {first.Repeats + 1} times",
            $"give each a key that tells it apart, such as the variable of the loop: {step[..^1]}, i)");
    }
}
