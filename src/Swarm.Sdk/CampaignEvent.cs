namespace Swarm.Sdk;

/// <summary>A state change of a campaign or of one of its activities.</summary>
/// <param name="Number">
/// The event's sequence number in the campaign: from 1, without gaps, and the same on every agent. Pass the last one
/// seen to <see cref="CampaignRun.Events"/> to resume.
/// </param>
/// <param name="Time">The broker's timestamp.</param>
/// <param name="Activity">The activity's name; null for the campaign as a whole.</param>
/// <param name="State">The new state.</param>
/// <param name="Attempt">The attempt, from 1; 0 if there was none.</param>
/// <param name="Agent">The agent concerned; empty for none.</param>
/// <param name="Code">The error code of a failure.</param>
/// <param name="Message">The error message of a failure, or the worker on which an attempt has started.</param>
/// <param name="Cost">The resource usage of a finished attempt.</param>
public sealed record CampaignEvent(
    long Number, DateTimeOffset Time, string? Activity, ActivityState State, int Attempt, string Agent,
    ErrorCode Code, string Message, RunFigures Cost)
{
    /// <summary>Whether this is the end of the campaign.</summary>
    public bool IsCampaignEnd => Activity is null && State.IsFinal();

    /// <summary>What the message says, as data: the exit code, the cause of a loss, or a wait.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>The activity's position in the campaign; -1 for the campaign as a whole.</summary>
    internal int Index { get; init; }

    /// <summary>The value of a call that has completed, if the watch asked and the log has it; else empty.</summary>
    internal ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The host of the attempt's worker; null for none.</summary>
    internal string? Node =>
        (Cost.Worker ?? Facts.Worker) is { } worker ? Printable.Of(WorkerNames.HostOf(worker), 64) : null;

    /// <summary>A one-line description.</summary>
    public override string ToString()
    {
        string who = Activity is null ? "campaign" : Printable.Of(Activity);
        // An attempt that its agent released returns the activity to Created.
        string what = Code == ErrorCode.AwaitsApproval ? "waits for approval"
            : State == ActivityState.Created && Agent.Length > 0
                ? $"{(Facts.Cause == StatusCause.GivenBack ? "given back" : "requeued")} by {Agent}"
            : Agent.Length > 0 ? $"{State} on {Agent}{(Node is null ? "" : $"/{Node}")}"
            : $"{State}";
        string which = Attempt > 1 ? $" (attempt {Attempt})" : "";

        // The summary warns of leftovers, once for each step.
        bool isSummarized = State == ActivityState.Completed && Facts.LeftoverLine == 0;
        string why = Cost.IsReused ? " (reused)"
            : Message.Length == 0 || isSummarized || (State.IsOpen() && Node is not null) ? ""
            : $": {Printable.Of(MessageLayout.Headline(Message), 400)}";
        return $"{Time.ToLocalTime():HH:mm:ss} {who} {what}{which}{why}";
    }
}
