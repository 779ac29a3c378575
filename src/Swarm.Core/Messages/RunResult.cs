namespace Swarm.Core.Messages;

/// <summary>The outcome of one attempt.</summary>
public sealed record RunResult(ActivityId Activity, Attempt Attempt, ActivityOutcome Outcome)
{
    /// <summary>What a successful run saw outside the campaign, or null.</summary>
    public Provenance? Provenance { get; init; }

    /// <summary>The checkpoint that an unfinished run saved last, or null.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }

    /// <summary>What a generator that succeeded found in its input, or null.</summary>
    public ExpansionResult? Expansion { get; init; }

    /// <summary>With a missing input, all results of the campaign that were lost with it, or null.</summary>
    public IReadOnlyList<LostOutput>? Lost { get; init; }
}
