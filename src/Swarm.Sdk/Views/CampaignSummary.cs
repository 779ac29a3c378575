namespace Swarm.Sdk.Views;

/// <summary>A summary of a campaign.</summary>
/// <param name="Id">The campaign's id.</param>
/// <param name="Name">The campaign's name.</param>
/// <param name="State">Created until an activity starts, then Running, then Completed, Failed or Canceled.</param>
/// <param name="Activities">The total number of activities.</param>
/// <param name="Completed">How many succeeded.</param>
/// <param name="Failed">How many failed with no retry left.</param>
/// <param name="Canceled">How many were canceled.</param>
/// <param name="Skipped">How many never ran because a dependency failed.</param>
/// <param name="Running">How many are assigned to an agent now.</param>
/// <param name="Submitted">The submission time, by the broker's clock.</param>
/// <param name="Ended">The end time; null while it runs.</param>
/// <param name="LastChange">The number of its last event.</param>
public sealed record CampaignSummary(
    string Id, string Name, ActivityState State, int Activities, int Completed, int Failed, int Canceled, int Skipped,
    int Running, DateTimeOffset Submitted, DateTimeOffset? Ended, long LastChange)
{
    /// <summary>The user who owns it; empty if it is unsigned.</summary>
    public string Owner { get; init; } = "";

    /// <summary>How many of the completed activities reused an earlier result.</summary>
    public int Reused { get; init; }

    /// <summary>The id of the campaign that it resumes; empty for none.</summary>
    public string ResumedFrom { get; init; } = "";

    /// <summary>
    /// Which linked sites hold its activities, and when each was last heard. It is empty if none does, and in a list of
    /// campaigns.
    /// </summary>
    public string Remote { get; init; } = "";

    /// <summary>Whether it is protected from deletion.</summary>
    public bool IsPinned { get; init; }

    /// <summary>For a trigger's campaign: the one that a later version of its file has started, or empty.</summary>
    public string SupersededBy { get; init; } = "";

    /// <summary>The state of the program that adds its steps. A list omits it once the campaign has ended.</summary>
    public ProgramState Program { get; init; }

    /// <summary>Whether its program may still add steps.</summary>
    internal bool IsOpen => Program is ProgramState.Running or ProgramState.Absent;
}
