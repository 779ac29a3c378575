using Swarm.Sdk.Views;

namespace Swarm.Sdk;

/// <summary>The outcome of a campaign.</summary>
/// <param name="Summary">The campaign's summary.</param>
/// <param name="RootCause">The first failed activity and its error; empty if none failed.</param>
/// <param name="Published">The outputs of the activities that have no dependents.</param>
public sealed record CampaignResult(CampaignSummary Summary, string RootCause, IReadOnlyList<PublishedFile> Published)
{
    /// <summary>Whether every activity succeeded.</summary>
    public bool Succeeded => Summary.State == ActivityState.Completed;

    /// <summary>Completed, Failed or Canceled.</summary>
    public ActivityState State => Summary.State;
}
