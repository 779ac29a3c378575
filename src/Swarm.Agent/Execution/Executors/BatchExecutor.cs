using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Runs an attempt as a job of an external system, which shares its workspace and may outlive it.</summary>
internal sealed class BatchExecutor(AttemptScope attempt, PluginSession session) : IExecutor
{
    private AttemptServices Services => attempt.Services;

    public ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken) =>
        new(new InputSharing(MayLink: !Services.Mounts.IsEnclosed(attempt.Spec, attempt.Order.Owner), MayMount: false));

    public async ValueTask<ProgramResult> RunAsync(
        StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken)
    {
        if (attempt.Order.IsAdopted)
        {
            // A job that was submitted has a handle, and is reattached.
            throw attempt.NotFound();
        }

        await using BatchPrograms programs = ProgramsOf(setup);
        await using LogTruncator truncator = TruncateLogsOf(staged.Workspace);
        PluginRequest request =
            await session.PrepareAsync(staged, programs, ActivityState.StagingIn, cancellationToken);
        staged.Secrets.BeginJob(staged.Workspace);
        return session.Evaluate((await CallAsync(request, cancellationToken))!, staged, programs);
    }

    public async ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken)
    {
        // The job already has its sandbox or container, and its secrets, which are needed only to mask its output.
        AttemptSecrets secrets = AttemptSecrets.OfJob(earlier.Workspace);
        await using BatchPrograms programs = ProgramsOf(earlier.Setup);
        await using LogTruncator truncator = TruncateLogsOf(secrets.IsEmpty ? attempt.Workspace : earlier.Workspace);
        if (earlier.IsResumable
            && await earlier.FollowAsync(secrets, programs, CallAsync, cancellationToken) is { } result)
        {
            return result;
        }

        await earlier.CancelAsync();
        return null;
    }

    private async ValueTask<PluginOutcome?> CallAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        StagedAttempt staged = request.Staged;
        request = request with
        {
            FetchCheckpoint = async token =>
            {
                await RemoteWriters.AwaitScanAsync(staged.Workspace.Root, Services.Time, token);
                return true;
            },
        };
        LateOutputs? late =
            LateOutputs.Of(staged.Inputs.Layout, Services.Options, Services.Fabric.Folders, Services.Time);
        try
        {
            PluginOutcome? outcome = await session.CallAsync(request, cancellationToken);
            await session.WaitForAsync(late, outcome, cancellationToken);
            return outcome;
        }
        catch (OperationCanceledException) when (!attempt.Handover.HasDetached)
        {
            // Its last checkpoint and its logs are still read.
            late?.Refresh();
            throw;
        }
        finally
        {
            if (!attempt.Handover.HasDetached)
            {
                staged.Secrets.EndJob(staged.Workspace, attempt.Workspace);
            }
        }
    }

    private BatchPrograms ProgramsOf(ProgramSetup setup) =>
        new(Services.Processes, setup, session.Isolation.EnclosesElsewhere);

    private LogTruncator TruncateLogsOf(Workspace workspace)
    {
        (string output, string error) = AttemptSecrets.JobLogsOf(workspace);
        return new LogTruncator(Services.Options.MaxLogBytes, Services.Time, output, error);
    }
}
