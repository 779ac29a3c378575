namespace Swarm.Sdk.Views;

/// <summary>A campaign with its activities.</summary>
/// <param name="Summary">The campaign's summary.</param>
/// <param name="Activities">The requested page of activities.</param>
/// <param name="RootCause">The first failed activity and its error; empty if none failed.</param>
/// <param name="Published">The outputs of the activities that have no dependents.</param>
public sealed record CampaignReport(
    CampaignSummary Summary, IReadOnlyList<ActivitySummary> Activities, string RootCause,
    IReadOnlyList<PublishedFile> Published)
{
    /// <summary>Up to ten warnings of completed activities, each with the activity's name.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>How many different warnings were left out of <see cref="Warnings"/>.</summary>
    internal int UnlistedWarnings { get; init; }

    /// <summary>The activity of <see cref="RootCause"/>; null if none failed.</summary>
    internal string? RootCauseActivity { get; init; }

    /// <summary>Why activities make no progress, by cause.</summary>
    internal IReadOnlyList<CampaignWait> Waits { get; init; } = [];
}
