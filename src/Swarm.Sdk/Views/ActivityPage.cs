namespace Swarm.Sdk.Views;

/// <summary>Selects a page of a campaign's activities.</summary>
/// <param name="Skip">The number of activities to skip.</param>
/// <param name="Limit">The maximum number; 0 for 1,000.</param>
/// <param name="OnlyUnfinishedOrFailed">Whether to omit activities that succeeded.</param>
public sealed record ActivityPage(int Skip = 0, int Limit = 0, bool OnlyUnfinishedOrFailed = false)
{
    /// <summary>Whether the published files omit the values in the log, for which an agent would make files.</summary>
    internal bool WithoutLoggedValues { get; init; }
}
