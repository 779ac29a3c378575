namespace Swarm.Core.Messages;

/// <summary>A progress report for a run.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="State">
/// <see cref="ActivityState.Assigned"/> while it waits for resources, <see cref="ActivityState.StagingIn"/> or
/// <see cref="ActivityState.Running"/>.
/// </param>
/// <param name="Note">A one-line progress note; may be empty.</param>
public readonly record struct RunReport(ActivityId Activity, Attempt Attempt, ActivityState State, string Note = "")
{
    /// <summary>The checkpoint that the run saved last, or null.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }
}
