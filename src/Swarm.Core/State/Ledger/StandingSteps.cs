namespace Swarm.Core.State.Ledger;

/// <summary>
/// Says which steps of a campaign stand when an edited program continues it (docs/design/programs.md).
/// </summary>
internal static class StandingSteps
{
    /// <summary>Whether the step has completed, or its program has gone on from another end of it.</summary>
    internal static bool Include(CampaignRecord past, int index) =>
        past.Program is { } program && past.Graph.Activities[index] is { RunsEachTime: false, Hook: null }
        && !IsCleanUp(past, index) && past.Activities[index].State switch
        {
            ActivityState.Completed => true,
            ActivityState.Failed or ActivityState.Skipped => program.Excused.Contains(index),
            ActivityState.Canceled => program.Unwanted.Contains(index),
            _ => false,
        };

    /// <summary>Whether its program has added it on the way out, after a stop or an exception.</summary>
    internal static bool IsCleanUp(CampaignRecord campaign, int index) =>
        campaign.Graph.Activities[index].IsCleanUp || campaign.Program?.CleanUps.Contains(index) == true;

    /// <summary>
    /// The index of the same step in the past, if it stands there with the same arguments; else null.
    /// </summary>
    internal static int? Find(CampaignRecord past, ActivitySpec step) =>
        past.Graph.TryFind(step.Name, out int old) && Include(past, old)
        && StepDecision.Of(past.Graph.Activities[old]) == StepDecision.Of(step) ? old : null;
}
