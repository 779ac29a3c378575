using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Sites;

namespace Swarm.Core.Queries;

/// <summary>
/// Translates the end of a delegated activity: for the delegating site, and there into a result that its log can take.
/// </summary>
public static class RemoteOutcomes
{
    private const int MaxLines = 30;
    private const int MaxLineLength = 400;
    private const int MaxNoteLength = 200;

    // A year, which keeps sums of times far from overflowing.
    private const long MaxMicros = 365 * 86_400_000_000;

    /// <summary>The outcome of a hosted activity; null while it has none.</summary>
    public static ActivityOutcome? OfHosted(HostedStatus status, CampaignChange? last)
    {
        RunFigures figures = last?.Figures ?? RunFigures.None;
        ActivityOutcome? outcome = status.Snapshot.State switch
        {
            ActivityState.Completed =>
                new ActivityOutcome.Succeeded(status.Snapshot.Outputs!, figures) { Warning = last?.Message ?? "" },
            ActivityState.Failed => new ActivityOutcome.Failed(
                last?.Code ?? ErrorCode.JobLost, $"on {status.Snapshot.Agent}: {last?.Message}", figures),
            ActivityState.Canceled or ActivityState.Skipped =>
                new ActivityOutcome.Failed(ErrorCode.PluginRefused, $"it was canceled: {last?.Message}", figures),
            _ when status.IsStranded => new ActivityOutcome.Released(ErrorCode.JobLost, "no agent can run it any more"),
            _ => null,
        };
        return outcome is ActivityOutcome.Succeeded or ActivityOutcome.Failed && last is not null
            ? outcome with { Facts = last.Facts with { IsRead = false } } : outcome;
    }

    /// <summary>The outcome of a delegation that failed before it ran.</summary>
    public static ActivityOutcome Of(SwarmException failure) =>
        new ActivityOutcome.Failed(failure.Code, failure.Message, RunFigures.None) { Facts = failure.Facts };

    /// <summary>What this site makes of the note of a delegation. Only its wait counts.</summary>
    public static StatusNote NoteOf(string note, StatusFacts facts) =>
        new(Printable.Of(note, MaxNoteLength), StatusFacts.Of(Bounded(facts.Wait)));

    /// <summary>The result of a delegation, from what its site reports.</summary>
    /// <param name="delegation">The delegation.</param>
    /// <param name="outcome">Its outcome there.</param>
    /// <param name="found">What it found there.</param>
    /// <param name="provided">The digests of the outside inputs that this site provided.</param>
    /// <param name="checkpoint">Its last checkpoint, or null.</param>
    public static RunResult ResultOf(
        Delegation delegation,
        ActivityOutcome outcome,
        Provenance found,
        IReadOnlyList<Digest> provided,
        SavedCheckpoint? checkpoint)
    {
        RunOrder order = delegation.Order;
        outcome = Accept(delegation.Site, outcome) with { Facts = Accept(outcome) };
        return outcome is ActivityOutcome.Succeeded done
            ? new(order.Activity, order.Attempt, done with { Outputs = order.Reuse?.Outputs ?? done.Outputs })
            {
                Provenance = new(delegation.MergeOutside(provided, found.Inputs), found.Host),
            }
            : new(order.Activity, order.Attempt, outcome) { Checkpoint = checkpoint };
    }

    /// <summary>
    /// What this site makes of an outcome that another reports. Only a fault of the activity uses up a retry, and the
    /// site cannot have other results withdrawn.
    /// </summary>
    private static ActivityOutcome Accept(string site, ActivityOutcome outcome) => outcome switch
    {
        ActivityOutcome.Succeeded succeeded => succeeded with
        {
            Figures = Bounded(succeeded.Figures),
            Warning = succeeded.Warning.Length == 0 ? "" : Quote(site, succeeded.Warning),
        },
        ActivityOutcome.Failed failed when IsOfActivity(failed.Code) =>
            new ActivityOutcome.Failed(failed.Code, Quote(site, failed.Message), Bounded(failed.Figures)),
        ActivityOutcome.Failed failed => new ActivityOutcome.Released(ErrorCode.JobLost, Quote(site, failed.Message)),
        ActivityOutcome.Released released => new ActivityOutcome.Released(
            ErrorCode.JobLost, Quote(site, released.Message)),
    };

    // The site speaks for the program and for its own quota, but not for this site's agents, workers and links.
    private static StatusFacts Accept(ActivityOutcome outcome) => new StatusFacts
    {
        Cause = outcome.Facts.Cause is <= StatusCause.UntrustedCertificate or StatusCause.SiteQuota
            ? outcome.Facts.Cause : StatusCause.None,
        ExitCode = outcome.Facts.ExitCode,
        Signal = outcome.Facts.Signal,
        IsOfPart = outcome.Facts.IsOfPart,
        Output = outcome.Facts.Output,
        Location = outcome.Facts.Location,
        Exception = outcome.Facts.Exception,
        HasSavedCheckpoint = outcome.Facts.HasSavedCheckpoint,
        LeftoverLine = outcome.Facts.LeftoverLine,
        HasPrinted = outcome.Facts.HasPrinted,
        Wait = outcome.Status.Code == ErrorCode.WaitExpired ? Bounded(outcome.Facts.Wait) : null,
    }.WithTexts(Bounded);

    private static bool IsOfActivity(ErrorCode code) =>
        code is ErrorCode.BadReference or ErrorCode.NotAllowed or ErrorCode.OutputRejected or ErrorCode.OutOfMemory
            or ErrorCode.WaitExpired or (>= ErrorCode.ExitCode and <= ErrorCode.PluginRefused);

    private static string Quote(string site, string message) => $"at site {site}, {Bounded(message)}";

    private static string Bounded(string text) =>
        string.Join('\n', text.Split('\n').Take(MaxLines).Select(line => Printable.Of(line, MaxLineLength)));

    private static Wait? Bounded(Wait? wait) =>
        wait is null ? null : wait with { Subject = Printable.Of(wait.Subject, MaxNoteLength) };

    private static RunFigures Bounded(RunFigures figures) => new(
        Math.Max(0, figures.StagedBytes),
        Math.Clamp(figures.StagingMicros, 0, MaxMicros),
        Math.Clamp(figures.RunMicros, 0, MaxMicros),
        Math.Clamp(figures.KeepMicros, 0, MaxMicros))
    {
        Usage = figures.Usage,
        Environment = figures.Environment,
    };
}
