using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Stages;

/// <summary>
/// Repeats a step of storing, uploading or publishing a result while a disk is full or a server is down. The result
/// stays in its attempt, which gives up its cores.
/// </summary>
/// <param name="claim">The announcement of its outputs, whose facts its notes must keep.</param>
internal sealed class ResultWait(AttemptScope attempt, StatusNote claim, CancellationToken cancellationToken)
{
    private static readonly TimeSpan s_beforeMoving = TimeSpan.FromMinutes(1);

    // A try that outlasts the timeouts of connections is making progress.
    private static readonly TimeSpan s_longTry = TimeSpan.FromMinutes(3);

    // By then the kernel has written most files anyway.
    private static readonly TimeSpan s_beforeFlush = TimeSpan.FromMinutes(1);

    private DateTimeOffset? _since;
    private Outage? _outage;
    private string _why = "";

    private AttemptServices Services => attempt.Services;

    /// <exception cref="SwarmException">The step failed for another reason, or the wait has expired.</exception>
    internal async Task RunAsync(Func<Task> step)
    {
        while (await TryAsync(step) is { } failure)
        {
            await WaitAsync(failure);
        }

        if (_outage is not null)
        {
            await ReportAsync(claim);
            attempt.Recorder.SetWait(null, default);
            _outage = null;
        }
    }

    private ValueTask ReportAsync(StatusNote note) => attempt.ReportAsync(ActivityState.StagingIn, note);

    // A reuse check has computed nothing, so it waits in the log like an activity that lacks an input.
    private bool CanAwait(SwarmException failure) => attempt.Order.Reuse is null
        && Outage.Of(failure.Code, failure.Outage) is { Kind: OutageKind.Server or OutageKind.Disk };

    private async Task<SwarmException?> TryAsync(Func<Task> step)
    {
        try
        {
            Task running = step();
            if (_outage is not null)
            {
                await running.WaitAsync(s_longTry, Services.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await Task.WhenAll(running, running.IsCompleted ? running : ReportAsync(claim).AsTask());
                Services.Staging.Waiting.OnPassed(_outage.Subject);
            }
            else if (attempt.Meter.Figures.RunMicros > s_beforeFlush.TotalMicroseconds)
            {
                await Task.WhenAll(running, FlushIfSlowAsync(running));
            }

            await running;
            return null;
        }
        catch (SwarmException failure) when (CanAwait(failure))
        {
            return failure;
        }
        catch (IOException disk) when (DiskFailure.Of(disk, attempt.Workspace.Root) is var full && CanAwait(full))
        {
            return full;
        }
    }

    // A large upload, or a step that waits for the log, can take as long as an outage.
    private async Task FlushIfSlowAsync(Task step)
    {
        await step.WaitAsync(s_beforeFlush, Services.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (step.IsCompleted ? Task.CompletedTask : attempt.Recorder.FlushAsync(cancellationToken));
    }

    private async Task WaitAsync(SwarmException failure)
    {
        Outage outage = Outage.Of(failure.Code, failure.Outage)!;
        bool wasConfirmed = _outage?.IsConfirmed ?? attempt.Recorder.IsConfirmed(outage.Subject);
        outage = outage with { IsConfirmed = outage.IsConfirmed || wasConfirmed };
        bool mayMove = (outage.Kind == OutageKind.Disk || !outage.IsConfirmed)
            && await Services.HasUntriedAgent(attempt.Order.Activity, cancellationToken);
        DateTimeOffset now = Services.Time.GetUtcNow();
        DateTimeOffset since = _since ??= attempt.Recorder.WaitingSince(outage.Subject) ?? now;
        TimeSpan limit = LimitOf(outage, mayMove);
        if (now - since >= limit)
        {
            throw mayMove ? new SwarmException(failure.Code, failure.Message, failure)
                : new SwarmException(ErrorCode.WaitExpired, outage.Expiry(limit, failure.Message), failure)
                {
                    Facts = StatusFacts.Of(outage.WaitUntil(0)),
                };
        }

        // The first reason stays, because each change of the note is a log entry.
        if (outage != _outage)
        {
            (_outage, _why) = (outage, failure.Message);
            attempt.Recorder.SetWait(outage, since);
            await Services.Mailbox.PostAsync(
                new AgentInput.RunParked(attempt.Order.Activity, attempt.Order.Attempt), cancellationToken);
        }

        if (outage.Kind == OutageKind.Disk)
        {
            Services.Fabric.Store.Shared.RemoveUnused(TimeSpan.Zero);
        }

        StatusFacts facts = claim.Facts with { Wait = outage.WaitUntil(since + limit) };
        await ReportAsync(new StatusNote(outage.Note(since + limit, _why), facts));
        await attempt.Recorder.FlushAsync(cancellationToken);
        await Services.Staging.Waiting.WaitAsync(
            outage.Subject, Outage.PauseAfter(now - since), since + limit - now, cancellationToken);
    }

    // If the cause may be this host's alone, another agent gets its turn. No default is shorter than the run.
    private TimeSpan LimitOf(Outage outage, bool mayMove)
    {
        TimeSpan least = mayMove ? s_beforeMoving : outage.LimitFor(attempt.Spec);
        long ranTicks = attempt.Meter.Figures.RunMicros / 1_000_000 * TimeSpan.TicksPerSecond;
        return attempt.Spec.WaitLimit ?? new TimeSpan(Math.Clamp(ranTicks, least.Ticks, ActivitySpec.MaxWait.Ticks));
    }
}
