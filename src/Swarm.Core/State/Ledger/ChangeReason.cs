namespace Swarm.Core.State.Ledger;

/// <summary>The cause of an activity's state change, for watchers.</summary>
/// <param name="Code">The error code of a failure.</param>
/// <param name="Message">A one-line description; may be empty.</param>
/// <param name="Figures">The timings and resource usage of an attempt that ended.</param>
internal readonly record struct ChangeReason(ErrorCode Code, string Message, RunFigures? Figures = null)
{
    /// <summary>A normal transition.</summary>
    internal static ChangeReason None { get; } = new(ErrorCode.None, "");

    /// <summary>What the message says, as data.</summary>
    internal StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>The reason that an outcome gives, without its figures.</summary>
    internal static ChangeReason Of(ActivityOutcome outcome) =>
        new(outcome.Status.Code, outcome.Status.Text) { Facts = outcome.Facts };

    internal static ChangeReason Of(ErrorCode code, StatusCause cause, string message) =>
        new(code, message) { Facts = StatusFacts.Of(cause) };
}
