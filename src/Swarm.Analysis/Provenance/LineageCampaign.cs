using System.Collections.ObjectModel;

namespace Swarm.Analysis.Provenance;

/// <summary>
/// A campaign in a lineage. Times are broker time in microseconds since 1970; the end is 0 while it runs.
/// </summary>
public sealed record LineageCampaign(
    string Id, string Name, string Owner, ActivityState State, long SubmittedMicros, long EndedMicros)
{
    /// <summary>The id of the campaign that it resumes; empty for none.</summary>
    public string ResumedFrom { get; init; } = "";

    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
