using System.Collections.ObjectModel;
using System.Globalization;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The profiles of one job or catalog entry that have a meaning in Swarm. Null means not set.</summary>
internal sealed record Profiles
{
    internal static Profiles None { get; } = new();

    public IReadOnlyDictionary<string, string> Environment { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The most jobs that run at a time, by category; the empty category stands for all jobs.</summary>
    public IReadOnlyDictionary<string, int> MaxJobs { get; init; } = ReadOnlyDictionary<string, int>.Empty;

    public int? MilliCores { get; init; }

    public long? MemoryBytes { get; init; }

    /// <summary>It replaces <see cref="MemoryBytes"/>, which a batch site counts for each core.</summary>
    public long? TotalMemoryBytes { get; init; }

    public int? Gpus { get; init; }

    public TimeSpan? Runtime { get; init; }

    public TimeSpan? WallTime { get; init; }

    /// <summary>When the job is told to write its checkpoint and stop.</summary>
    public TimeSpan? CheckpointTime { get; init; }

    public int? Retries { get; init; }

    public int? Priority { get; init; }

    public string? Category { get; init; }

    public string? Site { get; init; }

    /// <summary>An installed program that replaces the one in the catalog.</summary>
    public string? Pfn { get; init; }

    /// <summary>Texts that fail the job. Unlike other profiles, those of all places count.</summary>
    public IReadOnlyList<string> FailureMessages { get; init; } = [];

    /// <summary>Texts that the job must all print, from all places.</summary>
    public IReadOnlyList<string> SuccessMessages { get; init; } = [];

    /// <summary>Whether the data configuration is <c>sharedfs</c>, where Pegasus starts jobs without a shell.</summary>
    public bool? SharesFileSystem { get; init; }

    /// <summary>The profiles whose meaning depends on the job's site, by <c>namespace.key</c>.</summary>
    public IReadOnlyDictionary<string, Property> Settings { get; init; } = ReadOnlyDictionary<string, Property>.Empty;

    /// <summary>A site's further profiles for the jobs with a tag, by the tag.</summary>
    public IReadOnlyDictionary<string, Profiles>? Tags { get; init; }

    /// <summary>The tag of a job or transformation.</summary>
    internal Property? Tag => Settings.GetValueOrDefault("pegasus.tag");

    /// <summary>The value of one of <see cref="Settings"/>.</summary>
    internal string? Text(string name) => Settings.GetValueOrDefault(name)?.Value;

    /// <summary>Whether one of <see cref="Settings"/> has a value, in any case.</summary>
    internal bool Has(string name, string value) => value.Equals(Text(name), StringComparison.OrdinalIgnoreCase);

    /// <summary>The value of one of <see cref="Settings"/> that is a count.</summary>
    internal int? Count(string name) => Text(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Both together; where they differ, this one takes precedence.</summary>
    internal Profiles Over(Profiles lower) =>
        ReferenceEquals(lower, None) ? this : ReferenceEquals(this, None) ? lower : new()
        {
            Environment = Maps.Merge(Environment, lower.Environment),
            MaxJobs = Maps.Merge(MaxJobs, lower.MaxJobs),
            Settings = Maps.Merge(Settings, lower.Settings),
            MilliCores = MilliCores ?? lower.MilliCores,
            MemoryBytes = MemoryBytes ?? lower.MemoryBytes,
            TotalMemoryBytes = TotalMemoryBytes ?? lower.TotalMemoryBytes,
            Gpus = Gpus ?? lower.Gpus,
            Runtime = Runtime ?? lower.Runtime,
            WallTime = WallTime ?? lower.WallTime,
            CheckpointTime = CheckpointTime ?? lower.CheckpointTime,
            Retries = Retries ?? lower.Retries,
            Priority = Priority ?? lower.Priority,
            Category = Category ?? lower.Category,
            Site = Site ?? lower.Site,
            Pfn = Pfn ?? lower.Pfn,
            FailureMessages = [.. FailureMessages.Union(lower.FailureMessages)],
            SuccessMessages = [.. SuccessMessages.Union(lower.SuccessMessages)],
            SharesFileSystem = SharesFileSystem ?? lower.SharesFileSystem,
            Tags = Tags is null || lower.Tags is null ? Tags ?? lower.Tags : Maps.Merge(
                Tags.ToDictionary(tag => tag.Key, tag => tag.Value.Over(lower.Tags.GetValueOrDefault(tag.Key, None))),
                lower.Tags),
        };
}
