namespace Swarm.Sdk.Views;

/// <summary>When a trigger may start a campaign.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Expires">When it stops.</param>
/// <param name="Concurrency">How many of its campaigns may be unfinished at a time.</param>
/// <param name="RateCount">How many campaigns it may start in one period.</param>
/// <param name="RatePeriod">That period.</param>
internal sealed record TriggerSettings(
    string Name, DateTimeOffset Expires, int Concurrency, int RateCount, TimeSpan RatePeriod)
{
    /// <summary>The watched folder; empty for a schedule.</summary>
    internal string Folder { get; init; } = "";

    internal string Pattern { get; init; } = "";

    /// <summary>The most files in one campaign; 0 for a schedule.</summary>
    internal int BatchSize { get; init; }

    internal TimeSpan BatchWait { get; init; }

    internal TimeSpan Settle { get; init; }

    internal bool TakesExisting { get; init; }

    /// <summary>The cron expression; empty for a folder.</summary>
    internal string Cron { get; init; } = "";

    /// <summary>Its time zone; empty for UTC.</summary>
    internal string TimeZone { get; init; } = "";
}
