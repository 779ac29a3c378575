using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>
/// A run with a handle that has outlived its attempt or its agent's process. An attempt follows it in its workspace,
/// and takes that over when it ends. One that cannot be followed is canceled before the rerun, so two never overlap.
/// </summary>
internal sealed class EarlierRun(AttemptScope attempt, PluginSession session, DetachedJobs.Job job)
{
    private const string EnvironmentFile = "environment";

    /// <summary>The earlier attempt's workspace.</summary>
    internal Workspace Workspace { get; } =
        new(attempt.Services.Fabric.Folders, attempt.Order with { Attempt = job.Attempt });

    /// <summary>Whether it has the plugin and the inputs of this attempt.</summary>
    internal bool IsResumable => job.Run.Matches(attempt.Order);

    /// <summary>The setup of the programs that follow it, for which nothing is staged.</summary>
    internal ProgramSetup Setup => new(new InputLayout(attempt.Workspace, []), attempt.Services.HiddenPaths);

    /// <summary>Saves what a later attempt needs to find a run. An empty handle says that the run is over.</summary>
    internal static void Save(StagedAttempt staged, string handle)
    {
        string folder = staged.Workspace.Root;
        if (handle.Length == 0)
        {
            SavedJobHandle.Delete(folder);
            return;
        }

        SavedJobHandle.Write(folder, staged.Workspace.Order, handle);
        if (staged.Digests != StagedDigests.None)
        {
            staged.Digests.Write(folder);
        }

        if (staged.Software.Description.Length > 0)
        {
            File.WriteAllText(Path.Combine(folder, EnvironmentFile), staged.Software.Description);
        }
    }

    /// <summary>Follows it to its end; null if the plugin does not find it.</summary>
    /// <param name="call">Calls the plugin as the executor does for a new run.</param>
    internal async ValueTask<ProgramResult?> FollowAsync(
        AttemptSecrets secrets,
        IAttemptPrograms programs,
        Func<PluginRequest, CancellationToken, ValueTask<PluginOutcome?>> call,
        CancellationToken cancellationToken)
    {
        LinkLogs();
        StagedAttempt staged = await LoadAsync(secrets, cancellationToken);
        PluginRequest request = session.RequestFor(staged, programs) with { Handle = job.Run.Handle };
        PluginOutcome? outcome;
        bool isLost = false;
        try
        {
            staged.Inputs.Watch.Resume();
            outcome = await call(request, cancellationToken);
            isLost = outcome is null;
        }
        finally
        {
            await TakeOverOrLeaveAsync(staged.Inputs.Watch, isLost);
        }

        StagedInputs inputs = attempt.Adopted is null
            ? StagedInputs.FoundIn(attempt.Workspace, attempt.Watch) : staged.Inputs with { Watch = attempt.Watch };
        return outcome is null ? null : session.Evaluate(outcome, staged with { Inputs = inputs }, programs);
    }

    /// <summary>Cancels it, and deletes its workspace unless that has finished map elements.</summary>
    /// <exception cref="SwarmException">It may still be running.</exception>
    internal async Task CancelAsync()
    {
        if (await PluginCall.AbandonAsync(session.Plugin, job.Run.Handle, attempt.Services.Time) is { } why)
        {
            attempt.Handover.IsInheritedRunning = true;
            throw new SwarmException(
                ErrorCode.JobLost, $"the job of attempt {job.Attempt} may still be running: {why}");
        }

        if (Workspace.HasElements)
        {
            attempt.Handover.EndedElements = job.Folder;
            SavedJobHandle.Delete(job.Folder);
        }
        else
        {
            FolderRemoval.Remove(job.Folder);
        }

        session.ForgetRun();
    }

    private async Task<StagedAttempt> LoadAsync(AttemptSecrets secrets, CancellationToken cancellationToken)
    {
        if (attempt.Adopted is { } record)
        {
            return record.Restore(attempt, attempt.Services.Staging.WatchFor(Workspace)) with { Secrets = secrets };
        }

        StagedDigests digests = StagedDigests.Read(Workspace.Root);
        attempt.BeginCheckpoints(digests);
        string file = Path.Combine(Workspace.Root, EnvironmentFile);
        attempt.Meter.SetEnvironment(File.Exists(file) ? await File.ReadAllTextAsync(file, cancellationToken) : "");
        StagedInputs inputs = StagedInputs.FoundIn(Workspace, attempt.Services.Staging.WatchFor(Workspace));
        return new StagedAttempt(inputs, secrets, ResolvedEnvironment.None, digests);
    }

    private async Task TakeOverOrLeaveAsync(InputWatch watch, bool isLost)
    {
        bool isRunning = attempt.Handover.HasDetached;
        attempt.Handover.IsInheritedRunning = isRunning;
        if (isLost || isRunning)
        {
            await watch.EndAsync(isRunning);
            return;
        }

        // A job that was still queued had no logs to link.
        LinkLogs();
        attempt.Watch.TakeOver(watch);
        attempt.Workspace.TakeOver(Workspace);
    }

    private void LinkLogs()
    {
        FileCalls.TryLink(Workspace.OutputLog, attempt.Workspace.OutputLog);
        FileCalls.TryLink(Workspace.ErrorLog, attempt.Workspace.ErrorLog);
    }
}
