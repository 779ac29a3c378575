namespace Swarm.Sdk.Authoring;

/// <summary>
/// Makes an unhandled <see cref="SwarmException"/> in a campaign program print its message and exit code instead of a
/// stack trace. The message describes the author's mistake; the SDK's frames do not.
/// </summary>
internal static class UnhandledExceptionReporter
{
    /// <summary>Set to 1 to see stack traces.</summary>
    internal const string DebugVariable = "SWARM_DEBUG";

    private static int s_installed;

    /// <summary>Throws the error that has caused any later one, if there is such an error.</summary>
    internal static Action? BeforeReport { get; set; }

    /// <summary>Installs the handler, once per process.</summary>
    internal static void Install()
    {
        if (Interlocked.Exchange(ref s_installed, 1) == 0)
        {
            AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
        }
    }

    private static void OnUnhandled(object sender, UnhandledExceptionEventArgs args)
    {
        // Wait() and Result wrap what an await would throw.
        Exception fatal = (Exception)args.ExceptionObject;
        fatal = (fatal as AggregateException)?.Flatten().InnerExceptions is [SwarmException only] ? only : fatal;
        SwarmException? obstacle = Steering.ProgramExit.CloseAll(fatal);
        if (Environment.GetEnvironmentVariable(DebugVariable) == "1")
        {
            return;
        }

        // The activity of a detached program has done its work if it has stopped as it was asked to.
        if (obstacle is null && fatal.GetBaseException() is CampaignStoppedException stop)
        {
            Console.Error.WriteLine(stop.Message);
            Steering.ProgramExit.Exit(Steering.HostedProgram.IsRunning ? ExitCode.Done : ExitCode.Canceled);
        }

        // The runtime would abort, and an activity that ends by a signal looks like a fault of its host.
        SwarmException? error = CauseOf(fatal);
        if ((obstacle ?? error) is not null || Steering.HostedProgram.IsRunning)
        {
            // A wait that the obstacle has ended says nothing more.
            error = obstacle is not null && error?.Code == ErrorCode.Canceled ? obstacle : error;
            string?[] lines = [error?.Message ?? $"{fatal}", obstacle?.Message ?? RemedyFor(error)];
            Array.ForEach([.. lines.OfType<string>().Distinct()], Console.Error.WriteLine);
            Steering.ProgramExit.Exit((obstacle ?? error) is { } known ? ExitCode.Of(known) : ExitCode.Failed);
        }
    }

    private static string? RemedyFor(SwarmException? error) => error is FunctionException { TypeName.Length: > 0 }
        ? "To go on without its value, catch FunctionException; the function's own exception is its InnerException."
        : null;

    private static SwarmException? CauseOf(Exception exception)
    {
        try
        {
            if (exception is not CampaignInvalidException)
            {
                BeforeReport?.Invoke();
            }

            return exception as SwarmException;
        }
        catch (SwarmException cause)
        {
            return cause;
        }
    }
}
