namespace Swarm.Sdk;

/// <summary>An awaited step did not complete: it, or one before it, has failed or was canceled.</summary>
/// <remarks>
/// A failure counts as handled once the program has caught this very exception, or has read its <c>Message</c> or
/// another of its properties. Checking <c>IsFaulted</c> is not enough, and <c>WhenAll</c> throws only the first.
/// </remarks>
public class StepException : SwarmException
{
    private readonly int? _exitCode;

    internal StepException(ErrorCode code, string message, string activity, StatusFacts cause, Exception? inner = null)
        : base(code, message, inner) => (Cause, _exitCode) = (activity, cause.ExitCode);

    /// <summary>The name of the activity that failed or was canceled.</summary>
    public string Activity => Read(Cause);

    /// <summary>The exit code of that activity's program; null if it has none.</summary>
    public int? ExitCode => Read(_exitCode);

    /// <summary>Which activity failed, and why.</summary>
    public override string Message => Read(base.Message);

    /// <summary>The same as <see cref="Activity"/>, without counting as read.</summary>
    internal string Cause { get; }

    /// <summary>Whether the program has read one of its properties.</summary>
    internal bool WasRead { get; private set; }

    /// <summary>The last exception that was thrown with it inside; null for none.</summary>
    internal AggregateException? Wrapper { get; set; }

    /// <summary>The one that an exception is, or wraps; null for none.</summary>
    internal static StepException? In(Exception? thrown) =>
        thrown is null or StepException ? (StepException?)thrown : In(thrown.InnerException);

    /// <param name="awaited">The name of the awaited activity.</param>
    /// <param name="cause">The end of that activity, or of the one for which it was skipped.</param>
    /// <param name="isOfFunction">Whether to make a <see cref="FunctionException"/>.</param>
    internal static StepException Of(
        string awaited,
        (string Name, ActivityState State, ErrorCode Code, string Message, StatusFacts Facts) cause,
        bool isOfFunction)
    {
        string reason = MessageLayout.Headline(cause.Message);
        string subject = cause.Name == awaited ? "" : $"'{Printable.Of(awaited, 60)}' did not run, because ";
        string verb = cause.State == ActivityState.Failed ? "failed" : $"was {cause.State}".ToLowerInvariant();
        string message = $"{subject}'{Printable.Of(cause.Name, 60)}' {verb}{(reason.Length > 0 ? ": " : ".")}{reason}";
        ErrorCode code = cause.State == ActivityState.Failed ? cause.Code : ErrorCode.Canceled;
        return isOfFunction ? new FunctionException(code, message, cause.Name, cause.Facts)
            : new StepException(code, message, cause.Name, cause.Facts);
    }

    private T Read<T>(T property)
    {
        WasRead = true;
        return property;
    }
}
