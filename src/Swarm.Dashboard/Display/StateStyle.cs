using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Display;

/// <summary>How a state is shown.</summary>
/// <param name="Label">Its name, as in the terminal.</param>
/// <param name="Symbol">A mark that tells states apart without colour.</param>
/// <param name="Fill">The background in exported graphs, which have no style sheet.</param>
/// <param name="Stroke">The outline in exported graphs.</param>
public sealed record StateStyle(string Label, string Symbol, string Fill, string Stroke)
{
    public static StateStyle Completed { get; } = new("Completed", "✓", "#e3f5ea", "#1f9254");

    public static StateStyle Reused { get; } = new("Reused", "↺", "#f3faf8", "#6fb5a8");

    public static StateStyle Failed { get; } = new("Failed", "✕", "#fde8e8", "#d63b3b");

    /// <summary>A failure that the campaign's program has handled.</summary>
    public static StateStyle Handled { get; } = new("Handled", "✕", "#f3ebe4", "#94705a");

    public static StateStyle Canceled { get; } = new("Canceled", "⊘", "#f3ebe4", "#94705a");

    public static StateStyle Skipped { get; } = new("Skipped", "–", "#f0f1f4", "#8a91a0");

    public static StateStyle Running { get; } = new("Running", "●", "#e4edff", "#2f6bed");

    public static StateStyle Staging { get; } = new("Staging", "◐", "#fdf1dc", "#d98a0b");

    public static StateStyle Queued { get; } = new("Queued", "○", "#efeafd", "#8668e0");

    public static StateStyle Waiting { get; } = new("Waiting", "…", "#fdf1dc", "#d98a0b") { Key = "outage" };

    public static StateStyle Pending { get; } = new("Created", "·", "#ffffff", "#aab1bf") { Key = "pending" };

    /// <summary>All styles, in the order of a progress bar.</summary>
    public static IReadOnlyList<StateStyle> All { get; } =
        [Reused, Completed, Failed, Handled, Canceled, Skipped, Running, Staging, Queued, Waiting, Pending];

    /// <summary>Its CSS class, and its value in a URL and in exported graphs.</summary>
    public string Key { get; private init; } = Label.ToLowerInvariant();

    /// <summary>Its name after a count.</summary>
    public string Word => Label.ToLowerInvariant();

    /// <summary>The state of an activity, or that it was reused or waits for an outage to end.</summary>
    public static StateStyle Of(TracedActivity activity) =>
        activity.IsReused ? Reused
        : activity.AwaitsOutage ? Waiting
        : activity is { State: ActivityState.Failed, IsExcused: true } ? Handled
        : Of(activity.State);

    /// <summary>Whether a filter's value selects an activity, either by its state or by how it is counted.</summary>
    public static bool Selects(string key, TracedActivity activity) =>
        Of(activity).Key == key || (Of(activity.State).Key == key && !activity.AwaitsOutage)
        || (key == Running.Key && activity.State == ActivityState.StagingIn);

    public static StateStyle Of(ActivityState state) => state switch
    {
        ActivityState.Completed => Completed,
        ActivityState.Failed => Failed,
        ActivityState.Canceled => Canceled,
        ActivityState.Skipped => Skipped,
        ActivityState.Running => Running,
        ActivityState.StagingIn => Staging,
        ActivityState.Assigned => Running with { Label = "Assigned", Symbol = "○" },
        ActivityState.Queued => Queued,
        _ => Pending,
    };

    public static StateStyle Of(TracedAttempt attempt) => attempt.Code == ErrorCode.AgentLost ? Failed
        : attempt.Figures is { IsReused: true } ? Reused
        : attempt.State is ActivityState.Created or ActivityState.Queued ? Skipped : Of(attempt.State);

    /// <summary>The outcome of an attempt in words.</summary>
    public static string OutcomeOf(TracedAttempt attempt) => attempt switch
    {
        { Code: ErrorCode.AgentLost } => "Lost with its agent",
        { State: ActivityState.Created or ActivityState.Queued, Code: ErrorCode.None } => "Checked for reuse",
        { MetOutage: true } => "Met an outage",
        { State: ActivityState.Created or ActivityState.Queued } => "Requeued",
        { State: ActivityState.Assigned } => "Assigned",
        { Figures.IsReused: true } => "Reused",
        _ => Of(attempt.State).Label,
    };
}
