using System.Text.Json.Serialization;

namespace Swarm.Analysis.Findings;

/// <summary>Something to do about a finding.</summary>
/// <param name="Text">What to do, without a full stop.</param>
/// <param name="Command">A shell command that does it, with names quoted; empty for a manual step.</param>
public sealed record NextStep(string Text, string Command = "")
{
    /// <summary>The index of the activity that the command shows, for a link instead of it; else null.</summary>
    [JsonIgnore]
    public int? Activity { get; init; }

    /// <summary>The attempt whose output it shows; null for the latest.</summary>
    [JsonIgnore]
    public int? Attempt { get; init; }
}
