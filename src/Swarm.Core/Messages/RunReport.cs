using Swarm.Core.Primitives;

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
    public RunReport(ActivityId activity, Attempt attempt, ActivityState state, StatusNote note)
        : this(activity, attempt, state, note.Text) => Facts = note.Facts;

    /// <summary>What the note says, as data.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>The checkpoint that the run saved last, or null.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }

    /// <summary>What the attempt had used when it stopped, if it was canceled; otherwise null.</summary>
    public RunFigures? Used { get; init; }

    /// <summary>The size of its inputs once they are staged, if some are from outside the campaign; else 0.</summary>
    public long InputBytes { get; init; }

    /// <summary>Asks the log for the only start of an activity.</summary>
    public static RunReport AskingToStart(ActivityId activity, Attempt attempt) =>
        new(activity, attempt, ActivityState.Assigned, StatusNote.Of("starting for the only time", WaitKind.Start));

    /// <summary>The report to append. Before protocol 24 the log takes a claim only from the text.</summary>
    public RunReport For(int protocol) =>
        protocol < ProtocolVersion.TypedStatus && Facts is { Claim: { } claim, IsRead: false }
            ? this with { Note = OlderTexts.WithClaim(Note, claim) } : this;
}
