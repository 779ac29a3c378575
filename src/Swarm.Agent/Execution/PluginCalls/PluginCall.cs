using Swarm.Plugins;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>Calls a <see cref="GuardedPlugin"/> for an attempt, and enforces the time limits.</summary>
internal static class PluginCall
{
    private static readonly TimeSpan s_timeLimitSlack = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_maxTimeLimit = TimeSpan.FromDays(40);
    private static readonly TimeSpan s_cancellationTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_abandonTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Has a plugin validate and prepare an attempt.</summary>
    internal static ValueTask<PluginOutcome> PrepareAsync(
        IActivityPlugin plugin, ActivityContext context, CancellationToken cancellationToken)
    {
        return CallAsync(context, CheckAndPrepareAsync, cancellationToken)!;

        async ValueTask<PluginOutcome?> CheckAndPrepareAsync(CancellationToken token)
        {
            IReadOnlyList<string> objections =
                [.. plugin.Check(context.Spec), .. StreamSupport.Check(plugin, context.Spec)];
            return objections.Count > 0
                ? new PluginOutcome(ErrorCode.PluginRefused, string.Join("; ", objections))
                : await plugin.PrepareAsync(context, token);
        }
    }

    /// <summary>Has a plugin run an attempt, without a deadline.</summary>
    internal static ValueTask<PluginOutcome?> RunAsync(
        IActivityPlugin plugin, ActivityContext context, CancellationToken cancellationToken) =>
        CallAsync(context, async token => await plugin.ExecuteAsync(context, token), cancellationToken);

    /// <summary>
    /// Has a plugin run an attempt, or reattach to one by its handle. A plugin that enforces the time limit itself
    /// gives a better message, so cancellation comes slightly later.
    /// </summary>
    /// <returns>The outcome; null if there is nothing to reattach to.</returns>
    internal static async ValueTask<PluginOutcome?> RunInTimeAsync(
        IActivityPlugin plugin,
        ActivityContext context,
        RunProgress progress,
        string? handle,
        CancellationToken cancellationToken)
    {
        if (context.Spec.TimeLimit is not { } limit || limit > s_maxTimeLimit)
        {
            return await CallAsync(context, RunAsync, cancellationToken);
        }

        // A batch system is late by up to a minute, so the agent enforces the limit of a job.
        await using RunDeadline deadline = new(progress, limit, context.Time, cancellationToken);
        progress.WhenStarted(() => deadline.Start(plugin.WaitsElsewhere ? null : limit + s_timeLimitSlack));
        try
        {
            PluginOutcome? outcome = await CallAsync(context, RunAsync, deadline.Token);

            // A job can overrun and end before the agent stops it.
            return outcome is { Ran: var (start, end) } && end - start > limit
                ? TimedOut(outcome.IsDone ? Overrun(context.Spec) : null) with
                {
                    Usage = outcome.Usage,
                    Ran = outcome.Ran,
                }
                : outcome;
        }
        catch (OperationCanceledException stop) when (!cancellationToken.IsCancellationRequested)
        {
            return TimedOut((stop as ProgramStoppedException)?.Unfinished);
        }
        finally
        {
            progress.WhenStarted(null);
        }

        PluginOutcome TimedOut(string? detail) =>
            new(ErrorCode.TimedOut, $"ran longer than its limit of {limit.TotalSeconds} s{detail}");

        async ValueTask<PluginOutcome?> RunAsync(CancellationToken token) => handle is null
            ? await plugin.ExecuteAsync(context, token) : await plugin.AttachAsync(context, handle, token);
    }

    /// <summary>Has a plugin cancel an external job.</summary>
    /// <returns>The reason for a failure; null on success.</returns>
    internal static async ValueTask<string?> AbandonAsync(
        IActivityPlugin plugin, string handle, TimeProvider time)
    {
        using CancellationTokenSource deadline = new(s_abandonTimeout, time);
        try
        {
            await plugin.AbandonAsync(handle, deadline.Token);
            return null;
        }
        catch (SwarmException failure)
        {
            return failure.Message;
        }
    }

    // A program that writes its state only at a signal has left none, although its checkpoint's files are saved.
    private static string Overrun(ActivitySpec spec) => ", and finished before the agent could stop it"
        + (spec.Checkpoint is null ? "" : ", so it was never asked to bring its checkpoint up to date");

    // Stops waiting for a plugin that ignores cancellation, so that its attempt cannot block the agent.
    private static async Task<PluginOutcome?> AwaitOrGiveUpAsync(
        Task<PluginOutcome?> running, ActivityContext context, CancellationToken cancellationToken)
    {
        TimeSpan wait = s_cancellationTimeout + (context.Spec.Checkpoint?.Grace ?? TimeSpan.Zero);
        using CancellationTokenSource giveUp = new(Timeout.InfiniteTimeSpan, context.Time);
        using CancellationTokenRegistration canceled = cancellationToken.Register(() => giveUp.CancelAfter(wait));
        try
        {
            return await running.WaitAsync(giveUp.Token);
        }
        catch (OperationCanceledException) when (!running.IsCompleted)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    private static async ValueTask<PluginOutcome?> CallAsync(
        ActivityContext context,
        Func<CancellationToken, ValueTask<PluginOutcome?>> call,
        CancellationToken cancellationToken)
    {
        ValueTask<PluginOutcome?> running = call(cancellationToken);
        return running.IsCompleted
            ? await running : await AwaitOrGiveUpAsync(running.AsTask(), context, cancellationToken);
    }

    /// <summary>Has a plugin probe this machine.</summary>
    internal static ValueTask<PluginReport> ReportAsync(IActivityPlugin plugin, CancellationToken cancellationToken) =>
        plugin.ReportAsync(cancellationToken);
}
