using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Turns a plugin's outcome into the result of a run: explains it, masks secrets and measures it.</summary>
internal static class RunEvaluation
{
    private const int MaxWarningLength = 400;

    /// <param name="progress">Has the start of the programs, and the suspensions of a batch job.</param>
    internal static ProgramResult Of(
        AttemptScope attempt, StagedAttempt staged, IAttemptPrograms programs, PluginOutcome outcome,
        RunProgress progress, long unnoticedMicros, RefusalLines refusals)
    {
        Workspace workspace = attempt.Workspace;
        RefusedWrites refused = new(staged.Inputs);
        outcome = ScriptHints.Add(
            LaunchHints.Add(programs.Explain(outcome), workspace, attempt.Services.Options),
            workspace,
            text => refused.HintFor(text) ?? (programs.IsSandboxed ? FindHiddenPath(attempt, staged, text) : null));
        outcome = staged.Secrets.IsEmpty ? outcome : Mask(outcome, staged.Secrets, workspace);
        long suspendedMicros = (long)(progress.Suspended ?? programs.Suspended).TotalMicroseconds;

        // A job that has failed in its queue has not run.
        long elapsedMicros = progress.IsWaiting && !outcome.IsDone ? 0 : attempt.Meter.MicrosSince(progress.Since);
        attempt.Meter.SetRun(
            outcome.Ran is var (start, end)
                ? Math.Max(1, (long)(end - start).TotalMicroseconds)
                : Math.Max(0, elapsedMicros - suspendedMicros - unnoticedMicros),
            programs.Usage.Plus(outcome.Usage),
            outcome.Ran is { } ran
                ? (long)SharedFiles.AgeOf(ran.End, workspace.Root).TotalMicroseconds : unnoticedMicros);
        attempt.Handover.IsDone = outcome.IsDone;
        if (!outcome.IsDone)
        {
            return new ProgramResult(staged, FailureOf(attempt, outcome));
        }

        if (refused.FindWarning(refusals) is { } warning)
        {
            string[] warnings = [.. staged.Inputs.Warnings, staged.Secrets.Mask(warning)];
            staged = staged with { Inputs = staged.Inputs with { Warnings = warnings } };
        }

        return new ProgramResult(staged, null)
        {
            PluginWarning = Printable.Of(outcome.Warning, MaxWarningLength),
            ProcessWarning = programs.TakeWarning(),
            Answer = programs.Answer,
            HasPrinted = outcome.Facts.HasPrinted,
        };
    }

    private static string? FindHiddenPath(AttemptScope attempt, StagedAttempt staged, string message)
    {
        ProgramSetup setup =
            new(staged.Inputs.Layout, attempt.Services.HiddenPaths) { CondaFolder = staged.Software.CondaFolder };
        return new HiddenPathHint(setup, attempt.Services.Options).For(message);
    }

    private static PluginOutcome Mask(PluginOutcome outcome, AttemptSecrets secrets, Workspace workspace)
    {
        try
        {
            secrets.MaskLogs(workspace);
        }
        catch (Exception failure) when (!outcome.IsDone && failure is IOException or UnauthorizedAccessException)
        {
            // The program's own failure is the one to report, and only the agent's user can open its workspace.
        }

        return outcome with
        {
            Message = secrets.Mask(outcome.Message),
            Warning = secrets.Mask(outcome.Warning),
            Facts = outcome.Facts.WithTexts(secrets.Mask),
        };
    }

    private static ActivityOutcome.Failed FailureOf(AttemptScope attempt, PluginOutcome outcome)
    {
        string message = AttemptLimits.Explain(
            AttemptLimits.ForJob(attempt.Order), outcome, attempt.Meter.Figures.Usage);
        if (!IsDiskFull(outcome, attempt.Workspace))
        {
            return attempt.Failed(outcome.Code, message, outcome.Facts);
        }

        Outage outage = attempt.Services.DiskNeeds.Add(attempt.Workspace, message);
        message = $"the disk is full, or the program said so: {message}";
        return attempt.Failed(ErrorCode.DiskFull, message, outcome.Facts) with { Outage = outage };
    }

    // A full disk is not the program's fault, and may not recur on another agent. If space has been freed since, only
    // the program's error output shows it.
    private static bool IsDiskFull(PluginOutcome outcome, Workspace workspace) =>
        outcome.Code is ErrorCode.ExitCode or ErrorCode.Signal && workspace.IsCreated
        && (DiskFailure.IsNearlyFull(workspace.Root) || DiskFailure.IsMentionedIn(outcome.Facts.Output));
}
