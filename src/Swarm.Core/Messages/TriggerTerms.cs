namespace Swarm.Core.Messages;

/// <summary>When a trigger may start a campaign. Its owner signs the terms together with the template.</summary>
/// <param name="Name">Its name, unique in the swarm.</param>
/// <param name="ExpiresMicros">When it stops, in broker time.</param>
/// <param name="Concurrency">How many of its campaigns may be unfinished at a time.</param>
/// <param name="RateCount">How many campaigns it may start in one period.</param>
/// <param name="RateMicros">The length of that period.</param>
public sealed record TriggerTerms(string Name, long ExpiresMicros, int Concurrency, int RateCount, long RateMicros)
{
    /// <summary>The longest name. It leaves room for the rest of a campaign id.</summary>
    public const int MaxName = 32;

    /// <summary>The largest batch, and the most unfinished campaigns.</summary>
    public const int MaxCount = 1_000;

    /// <summary>The end of the year 2200. No time of a trigger is later, so that sums cannot overflow.</summary>
    public const long MaxMicros = 7_289_654_400_000_000;

    private const int MaxText = 256;

    /// <summary>Whether a campaign that only waits for absent hosts is left out of the concurrency.</summary>
    public bool ExemptsWaiting { get; init; }

    /// <summary>The watched folder; null for a schedule.</summary>
    public DataRef.At? Folder { get; init; }

    /// <summary>The glob that a file's path below the folder must match.</summary>
    public string Pattern { get; init; } = "";

    /// <summary>Which files form a data set; null if each file stands alone.</summary>
    public DataSetTerms? Sets { get; init; }

    /// <summary>Whether files in the folder's subfolders can fire it.</summary>
    public bool WatchesSubfolders => Sets is { AreFolders: true } || Pattern == "**" || Pattern.Contains('/');

    /// <summary>The most files or data sets in one firing; 0 for a schedule.</summary>
    public int BatchSize { get; init; }

    /// <summary>How long a file waits for its batch to fill.</summary>
    public long BatchWaitMicros { get; init; }

    /// <summary>How long a file must be unchanged to count as completely written.</summary>
    public long SettleMicros { get; init; }

    /// <summary>The same for a file whose writer the agent cannot see, if that is longer.</summary>
    public long UnseenSettleMicros { get; init; }

    /// <summary>Whether the files that are in the folder already count as new.</summary>
    public bool TakesExisting { get; init; }

    /// <summary>The cron expression; empty for a folder.</summary>
    public string Cron { get; init; } = "";

    /// <summary>The IANA time zone of the cron expression.</summary>
    public string TimeZone { get; init; } = "";

    /// <summary>The most paths in one firing.</summary>
    internal int MaxPaths => BatchSize * (Sets?.PathsPerSet ?? 1);

    /// <summary>Whether other terms differ at most in their expiry, concurrency and rate.</summary>
    internal bool HasSourceOf(TriggerTerms other) => this == other with
    {
        ExpiresMicros = ExpiresMicros,
        Concurrency = Concurrency,
        ExemptsWaiting = ExemptsWaiting,
        RateCount = RateCount,
        RateMicros = RateMicros,
    };

    /// <summary>Why the terms are invalid; null if they are valid.</summary>
    public string? Validate() =>
        !Names.IsToken(Name, MaxName)
            ? $"'{Printable.Of(Name, 60)}' is not a valid trigger name: use 1 to {MaxName} of a-z, 0-9, '-' and '_'"
        : Concurrency is < 1 or > MaxCount ? $"the concurrency is {Concurrency}: use 1 to {MaxCount}"
        : RateCount < 1 || RateMicros < 1 ? "the rate is not positive: write it as in 60/h"
        : ((long[])[ExpiresMicros, RateMicros, BatchWaitMicros, SettleMicros, UnseenSettleMicros])
            .Any(time => time is < 0 or > MaxMicros) ? "a time is negative or too large"
        : Math.Max(Pattern.Length, Math.Max(Cron.Length, TimeZone.Length)) > MaxText
            ? $"the pattern, schedule and time zone may have {MaxText} characters each"
        : Folder is { } folder ? Validate(folder)
        : Cron.Length == 0 || BatchSize != 0 || Sets is not null ? "a trigger needs either a folder or a schedule"
        : null;

    private string? Validate(DataRef.At folder) =>
        Cron.Length > 0 ? "a trigger needs either a folder or a schedule"
        : !AgentId.TryParse(folder.Place.Agent, out _) || folder.Digest is not null
            ? $"'{Printable.Of(folder.ToString())}' is not a folder at one agent: write AGENT://path"
        : folder.Path.Length == 0 || (!folder.IsAbsolute && RefPath.IsWithin(folder.Path, RefPath.Campaigns))
            ? $"'{Printable.Of(folder.ToString())}' holds the outputs of campaigns: watch another folder"
        : !RefPath.IsPlain(Pattern)
            ? $"'{Printable.Of(Pattern)}' is not a pattern below the folder: write it as in '*.tif' or '**/*.tif'"
        : BatchSize is < 1 or > MaxCount ? $"the batch size is {BatchSize}: use 1 to {MaxCount}"
        : Sets?.Validate(Pattern, BatchSize);
}
