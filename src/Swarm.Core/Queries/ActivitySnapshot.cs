using Swarm.Core.Messages;

namespace Swarm.Core.Queries;

/// <summary>The current state of one activity.</summary>
/// <param name="State">Its state.</param>
/// <param name="Attempt">The current, last or next attempt.</param>
/// <param name="Agent">The agent that it is or was assigned to, or null.</param>
/// <param name="Outputs">Its outputs, once it has completed.</param>
/// <param name="ReadyMicros">When it became ready, in broker time; 0 if it has not.</param>
/// <param name="BeganMicros">When it started, in broker time; 0 if it has not.</param>
public sealed record ActivitySnapshot(
    ActivityState State, Attempt Attempt, AgentId? Agent, OutputManifest? Outputs, long ReadyMicros, long BeganMicros)
{
    /// <summary>The activity.</summary>
    public ActivityId Id { get; init; }

    /// <summary>A one-line progress note for the open attempt; may be empty.</summary>
    public string Note { get; init; } = "";

    /// <summary>What that note says, as data.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>Whether its result was taken from the campaign that this one resumes.</summary>
    public bool IsReused { get; init; }

    /// <summary>Why it could not be reused, if its campaign resumes another; otherwise empty.</summary>
    public string RerunReason { get; init; } = "";

    /// <summary>The checkpoint from which its next attempt would start, if any.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }

    /// <summary>Whether a linked site completed it, and all its outputs were brought to this one.</summary>
    public bool IsBroughtHome { get; init; }
}
