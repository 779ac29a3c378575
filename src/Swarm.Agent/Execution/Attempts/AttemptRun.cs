using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Services;
using Swarm.Agent.Execution.Stages;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Telemetry;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// One attempt as a pipeline: stage the inputs, run the programs, collect the outputs and publish them. Each stage
/// returns a value to the next, and every failure becomes an outcome.
/// </summary>
/// <param name="lease">The worker on which the core has placed it; null for none.</param>
/// <param name="prefetched">The fetch that began while it waited for resources, with its bytes; null for none.</param>
internal sealed class AttemptRun(
    AttemptScope attempt, ReuseChecker checker, IWorkerLease? lease, Task<long>? prefetched)
{
    private const int MaxReasonLength = 300;

    private readonly CollectStage _collect = new(attempt);
    private readonly PublishStage _publish = new(attempt);
    private RunStage? _run;
    private StagedInputs? _inputs;

    /// <summary>Runs the attempt.</summary>
    /// <param name="interruption">Cancels staging and the program, but not the storing of outputs.</param>
    /// <param name="cancellationToken">Cancels everything.</param>
    /// <exception cref="OperationCanceledException">The attempt was canceled and has stopped.</exception>
    internal async ValueTask<AttemptResult> RunAsync(
        CancellationToken interruption, CancellationToken cancellationToken)
    {
        if (attempt.Spec.StartsOnce)
        {
            // It does not begin in the reserve (DiskNeeds), but it may end there.
            LogReserve.Lend();
        }

        AttemptResult result = attempt.Order.Reuse is { } candidate
            ? await checker.CheckAsync(attempt, candidate, cancellationToken)
            : await ProduceAsync(interruption, cancellationToken);
        return result.Outcome is ActivityOutcome.Failed failed
            ? new AttemptResult(_run?.Explain(failed) ?? failed)
            : await SyncStage.RunAsync(attempt, await _publish.PublishAsync(result, cancellationToken));
    }

    /// <inheritdoc cref="RunStage.SaveCheckpointAsync"/>
    internal ValueTask<ActivityOutcome> SaveCheckpointAsync(ActivityOutcome outcome, bool isStopping) =>
        _run is null ? new(outcome) : _run.SaveCheckpointAsync(outcome, isStopping);

    /// <summary>Keeps the files of a failure, and those of an interrupted attempt that may not start again.</summary>
    internal ActivityOutcome KeepLeftovers(ActivityOutcome outcome) => _inputs is not null
        && (outcome is ActivityOutcome.Failed || (outcome is ActivityOutcome.Released && attempt.Spec.StartsOnce))
            ? LeftoverKeeper.KeepWork(attempt, _inputs, outcome) : outcome;

    private async ValueTask<AttemptResult> ProduceAsync(
        CancellationToken interruption, CancellationToken cancellationToken)
    {
        if (attempt.Services.Plugins.Find(attempt.Spec.Plugin) is not { } plugin)
        {
            return new AttemptResult(attempt.Failed(
                ErrorCode.PluginRefused, $"agent '{attempt.Services.Agent}' has no plugin '{attempt.Spec.Plugin}'"));
        }

        PluginSession session = new(attempt, plugin, cancellationToken);
        using ReserveWatch reserve = ReserveWatch.OfStep(attempt.Workspace.Root, attempt.Spec.StartsOnce, interruption);
        try
        {
            return ExpansionRun.Handles(attempt.Spec)
                ? await new ExpansionRun(attempt, attempt.TrackTransfers()).RunAsync(plugin, cancellationToken)
                : await RunStagesAsync(session, reserve.Token, cancellationToken);
        }
        catch (Exception failure) when (OutcomeOf(failure) is { } outcome)
        {
            return new AttemptResult(outcome);
        }
        catch (OperationCanceledException cancellation)
        {
            session.MeasureCanceled(cancellation);
            if (reserve.HasStopped)
            {
                return YieldToLog();
            }

            throw;
        }
        finally
        {
            await attempt.Watch.EndAsync(isJobRunning: attempt.Handover.HasDetached);
            await session.EndAsync();
        }
    }

    private async ValueTask<AttemptResult> RunStagesAsync(
        PluginSession session, CancellationToken interruption, CancellationToken cancellationToken)
    {
        using IExecutor executor = attempt.Spec.Service is { IsCall: true } ? new ServiceExecutor(attempt, session)
            : ExecutorChoice.Of(
                attempt, session, lease, step => new ResultWait(attempt, StatusNote.None, interruption).RunAsync(step));
        _run = new RunStage(attempt, session, executor);

        ProgramResult? ran = await _run.ReattachAsync(interruption);
        if (ran is null)
        {
            attempt.Services.DiskNeeds.RequireRoom(attempt.Workspace);
            InputStage inputs = new(attempt, session.Plugin, executor, prefetched);
            StagedAttempt staged = await TraceAsync("materialise", () => inputs.StageAsync(interruption));
            staged = await executor.NarrowReuseAsync(staged, cancellationToken);
            if (await _collect.TryReuseAsync(staged, cancellationToken) is { } cached)
            {
                return cached;
            }

            _inputs = staged.Inputs;
            ran = await TraceAsync("execute", () => _run.RunAsync(staged, interruption));
        }

        _inputs = ran.Staged.Inputs;

        // Also after a failure, because a large checkpoint takes long to save.
        if (attempt.Spec.TimeLimit is not null)
        {
            await attempt.Services.Mailbox.PostAsync(
                new AgentInput.RunStoring(attempt.Order.Activity, attempt.Order.Attempt), cancellationToken);
        }

        if (ran.Failure is { } failure)
        {
            return new AttemptResult(failure);
        }

        // A program can fill the reserve and end between two checks. What cannot be made again is kept even then.
        if (!attempt.Spec.StartsOnce && attempt.Workspace.IsCreated && LogReserve.IsSpentAt(attempt.Workspace.Root)
            && DiskFailure.OwnBytesOf(attempt.Workspace.Root) > ReserveWatch.SlackBytes)
        {
            return YieldToLog();
        }

        string? changedInput = await _collect.FindChangedInputAsync(ran, cancellationToken);
        return await TraceAsync("keep", async () =>
        {
            CollectedOutputs outputs = await _collect.CollectAsync(ran, changedInput, cancellationToken);
            return await _publish.ExportAsync(outputs, cancellationToken);
        });
    }

    private AttemptResult YieldToLog()
    {
        string message = ReserveWatch.ErrorAt(attempt.Workspace.Root).Message;
        Outage outage = attempt.Services.DiskNeeds.Add(attempt.Workspace, message);
        return new AttemptResult(attempt.Failed(ErrorCode.DiskFull, message) with { Outage = outage });
    }

    private async ValueTask<T> TraceAsync<T>(string name, Func<ValueTask<T>> stage)
    {
        using SwarmTelemetry.Span span = SwarmTelemetry.Stage(name, attempt.Order);
        try
        {
            T value = await stage();
            if (value is ProgramResult { Failure: ActivityOutcome.Failed failed })
            {
                span.Fail(failed.Code, failed.Message);
            }

            return value;
        }
        catch (Exception failure) when (failure is SwarmException or StagingEndedException
            && OutcomeOf(failure) is ActivityOutcome.Failed failed)
        {
            span.Fail(failed.Code, failed.Message);
            throw;
        }
    }

    // Null for a cancellation or a bug.
    private ActivityOutcome? OutcomeOf(Exception failure) => failure switch
    {
        StagingEndedException { Outcome: ActivityOutcome.Failed failed } =>
            failed with { Figures = attempt.Meter.Figures },
        StagingEndedException ended => ended.Outcome,
        SwarmException { Code: ErrorCode.AgentLost } lost =>
            new ActivityOutcome.Released(lost.Code, lost.Message) { Facts = lost.Facts },
        SwarmException known => attempt.Failed(known.Code, known.Message, known.Facts) with { Outage = known.Outage },
        IOException disk => OutcomeOf(DiskFailure.Of(disk, attempt.Workspace.Root)),
        UnauthorizedAccessException => attempt.Failed(
            ErrorCode.TransferFailed,
            $"the agent's user lacks a permission below '{attempt.Services.Fabric.Folders.Root}': "
            + Printable.Of(failure.Message, MaxReasonLength)),
        _ => null,
    };
}
