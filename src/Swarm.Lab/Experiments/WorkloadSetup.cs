using System.Text.Json.Serialization;
using Swarm.Sdk.Authoring;

namespace Swarm.Lab.Experiments;

/// <summary>The work of a run: generated jobs, or a campaign from a file.</summary>
internal sealed record WorkloadSetup
{
    public WorkloadShape Shape { get; init; }

    public int Jobs { get; init; } = 100;

    public TimeSpan Shortest { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan Longest { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The median of log-normal run times, which are cut off at the longest; null for uniform ones.</summary>
    public TimeSpan? Median { get; init; }

    /// <summary>Their 90th percentile.</summary>
    public TimeSpan P90 { get; init; }

    /// <summary>The jobs that arrive together each second; 0 if all arrive at once.</summary>
    public int Rate { get; init; }

    /// <summary>The sites at which the campaigns are submitted in turn; empty for any agent.</summary>
    public IReadOnlyList<string> At { get; init; } = [];

    /// <summary>The jobs in a layer, or the number of chains.</summary>
    public int Width { get; init; } = 10;

    public int Cores { get; init; } = 1;

    public int MemoryMib { get; init; }

    /// <summary>The size of each generated job's output.</summary>
    public int OutputBytes { get; init; } = 1024;

    /// <summary>The retries of each job; null for 3, or for what a file declares.</summary>
    public int? Retries { get; init; }

    /// <summary>The campaign of a file; null for generated jobs.</summary>
    [JsonIgnore]
    public FrozenCampaign? Campaign { get; init; }

    /// <summary>Identifies that campaign and its files.</summary>
    public string? CampaignDigest => Campaign is null ? null : Digest.Of(Campaign.Bytes.Span).ToString();
}
