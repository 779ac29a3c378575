namespace Swarm.Core;

/// <summary>How a run ended.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="Outcome">How it ended.</param>
public sealed record RunResult(ActivityId Activity, Attempt Attempt, ActivityOutcome Outcome)
{
    /// <summary>What a successful run saw outside the campaign, or null.</summary>
    public Provenance? Provenance { get; init; }

    /// <summary>The checkpoint that an unfinished run saved last, or null.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }
}
