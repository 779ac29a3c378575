namespace Swarm.Sdk.Views;

/// <summary>The result of a dry run of a campaign.</summary>
/// <param name="Activities">The activities in topological order.</param>
/// <param name="Problems">One sentence for each activity that no agent can run.</param>
/// <param name="BytesToMove">The bytes that the cheapest placement would transfer.</param>
public sealed record CampaignPlan(
    IReadOnlyList<PlannedActivity> Activities, IReadOnlyList<string> Problems, long BytesToMove)
{
    /// <summary>The id of the campaign that the forecasts compare with; empty if there are none.</summary>
    public string ResumedFrom { get; init; } = "";
}
