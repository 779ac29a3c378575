using System.Collections.ObjectModel;

namespace Swarm.Model;

/// <summary>The settings of a campaign as a whole.</summary>
public sealed record CampaignSettings
{
    /// <summary>The highest priority of a campaign or an activity. The lowest is its negative.</summary>
    public const int MaxPriority = 1000;

    /// <summary>The settings of a campaign that sets none.</summary>
    public static CampaignSettings Default { get; } = new();

    /// <summary>Its priority among the campaigns of its owner; higher runs first. The default is 0.</summary>
    public int Priority { get; init; }

    /// <summary>The number of failed activities at which its other work is canceled; 0 for no limit.</summary>
    public int StopAfterFailures { get; init; }

    /// <summary>The earlier campaign whose unchanged results are reused; null for none.</summary>
    public CampaignId? ResumeFrom { get; init; }

    /// <summary>
    /// The resumed campaign whose finished steps stand although their code has changed; null for none.
    /// </summary>
    internal CampaignId? Continues { get; init; }

    /// <summary>The user's metadata. It has no effect on how the campaign runs.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The user's metadata on bundled and outside inputs, by their reference or a folder of it.</summary>
    public IReadOnlyList<FileMetadata> InputMetadata { get; init; } = [];

    /// <summary>Whether none of its activities is delegated to another site.</summary>
    public bool StaysAtSite { get; init; }

    /// <summary>
    /// The data that never leaves the site: an activity that reads or produces any of it is not delegated.
    /// </summary>
    public IReadOnlyList<DataRef> KeptAtSite { get; init; } = [];

    /// <summary>
    /// Whether what is computed from that data is kept too. The campaigns and triggers that were signed before 0.6.0
    /// lack it, because they could not release anything.
    /// </summary>
    internal bool KeepsResults { get; init; }

    /// <summary>Whether its program adds steps to it while it runs. It then ends only after that program.</summary>
    internal bool IsOpen { get; init; }

    /// <summary>How it was started; null if that was not recorded. It has no effect on how the campaign runs.</summary>
    public LaunchRecord? Launch { get; init; }
}
