namespace Swarm.Sdk.Views;

/// <summary>An activity that is running on an agent.</summary>
/// <param name="CampaignId">The campaign's id.</param>
/// <param name="Activity">The activity's name.</param>
/// <param name="Attempt">The attempt number.</param>
/// <param name="State">The current state.</param>
/// <param name="Age">The elapsed time.</param>
public sealed record RunningActivity(
    string CampaignId, string Activity, int Attempt, ActivityState State, TimeSpan Age);
