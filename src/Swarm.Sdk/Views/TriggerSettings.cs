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
    /// <summary>The expiry of a trigger that has none: the latest that agents accept.</summary>
    internal static DateTimeOffset Never { get; } = new(2200, 12, 31, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Whether a campaign that only waits for absent hosts is left out of the concurrency.</summary>
    internal bool ExemptsWaiting { get; init; }

    /// <summary>The watched folder; empty for a schedule.</summary>
    internal string Folder { get; init; } = "";

    internal string Pattern { get; init; } = "";

    /// <summary>Whether each folder that matches is a data set.</summary>
    internal bool TakesFolders { get; init; }

    /// <summary>The name of the file that completes such a folder; empty for none.</summary>
    internal string Marker { get; init; } = "";

    /// <summary>The suffixes of a data set's files that share a stem, separated by commas; empty for none.</summary>
    internal string Suffixes { get; init; } = "";

    internal bool HasSets => TakesFolders || Suffixes.Length > 0;

    internal TimeSpan IncompleteAfter { get; init; }

    /// <summary>The most files or data sets in one campaign; 0 for a schedule.</summary>
    internal int BatchSize { get; init; }

    internal TimeSpan BatchWait { get; init; }

    internal TimeSpan Settle { get; init; }

    /// <summary>The same for a file whose writer the agent cannot see, if that is longer.</summary>
    internal TimeSpan UnseenSettle { get; init; }

    internal bool TakesExisting { get; init; }

    /// <summary>The cron expression; empty for a folder.</summary>
    internal string Cron { get; init; } = "";

    /// <summary>Its time zone; empty for UTC.</summary>
    internal string TimeZone { get; init; } = "";
}
