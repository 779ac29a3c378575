using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Cli.Agent;
using Swarm.Cli.Local;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>Starts the runs of a planned workflow, and replaces a monitor that was lost.</summary>
internal sealed class RunControl(SubmitFolder folder, CommandContext context)
{
    private const int MaxRestarts = 5;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    private readonly RunRegistry _registry = new(context);

    /// <summary>Submits the workflow, or what is left of it, and returns once a monitor follows it.</summary>
    /// <exception cref="FormatException">It is running already.</exception>
    internal async Task StartAsync(StoredPlan plan, CancellationToken cancellationToken)
    {
        using FileLock turn = await folder.LockAsync(folder.CommandLock, context.Time, cancellationToken);
        if (folder.ReadState().Phase == RunPhase.Running && folder.HasMonitor)
        {
            throw new FormatException(
                $"The workflow is running already. Wait for it, or stop it with 'pegasus-remove {folder.Path}'.");
        }

        // The last monitor may still be recording its end.
        (await folder.LockAsync(folder.MonitorLock, context.Time, cancellationToken)).Dispose();
        RunState state = folder.ReadState();
        if (state.Phase == RunPhase.Success)
        {
            return;
        }

        CampaignGraph planned = plan.Campaign.Restore(context.Variable);
        state = RunAgent.Choose(state, context) with
        {
            Phase = RunPhase.Running,
            Jobs = JobCounts.Of(planned.Activities.Count),
            Started = context.Time.GetUtcNow(),
            Problem = null,
            Restarts = 0,
        };
        try
        {
            plan.Outputs.CreateFolders();
            FrozenCampaign frozen = plan.Freeze(planned, cancellationToken);
            await RunAgent.UseAsync(
                state, LocalUse.Write, context, (at, token) => SubmitAsync(state, frozen, at, token),
                cancellationToken);
        }
        catch (Exception failure) when (RunAgent.IsExpected(failure) && !folder.HasMonitor)
        {
            End((state with { Campaigns = folder.ReadState().Campaigns }).Failed(failure.Message));

            // In Pegasus a missing input fails the workflow, and not the command that starts it.
            if (failure is not FileNotFoundException)
            {
                throw;
            }
        }
    }

    /// <summary>The workflow's state. If its monitor was lost, another is started or the workflow fails.</summary>
    internal async Task<RunState> RefreshAsync(CancellationToken cancellationToken)
    {
        using FileLock? turn = FileLock.TryExclusive(folder.CommandLock);
        bool isAttended = turn is null || folder.HasMonitor;
        RunState state = folder.ReadState();
        if (isAttended || state.Host != Environment.MachineName)
        {
            return state;
        }

        if (state is { Phase: RunPhase.Running, Restarts: < MaxRestarts })
        {
            folder.Write(state with { Restarts = state.Restarts + 1, Monitor = 0 }, context.Time);
            await StartMonitorAsync(cancellationToken);
        }
        else if (state.Phase == RunPhase.Running)
        {
            End(state.Failed(
                $"The process that saves the outputs was lost {MaxRestarts + 1} times; see '{folder.MonitorLog}'. "
                + "Jobs may still be running."));
        }
        else if (_registry.Find(state.Uuid) is not null)
        {
            // The monitor was lost while it recorded the end.
            End(state);
        }

        return folder.ReadState();
    }

    private void End(RunState state)
    {
        folder.Write(state, context.Time);
        _registry.Remove(state.Uuid);
    }

    private async Task<int> SubmitAsync(
        RunState state, FrozenCampaign frozen, CommandContext agent, CancellationToken cancellationToken)
    {
        using SwarmClient client = agent.Connect();
        List<CampaignSummary> earlier = await RunAgent.CampaignsAsync(state, client, cancellationToken);
        state = state with { Campaigns = [.. earlier.Select(one => one.Id)], Monitor = 0 };
        _registry.Add(state.Uuid, folder);
        if (earlier is [.., { Ended: null }])
        {
            folder.Write(state, context.Time);
        }
        else
        {
            if (earlier is [.., { } last])
            {
                frozen = await CampaignResume.ApplyAsync(frozen, last.Id, client, cancellationToken);
            }

            frozen = frozen with { Launch = new() { CommandLine = ShellWords.Join(["pegasus-run", folder.Path]) } };

            // The id is recorded first, so that no campaign runs unknown if this command is killed.
            folder.Write(state with { Campaigns = [.. state.Campaigns, frozen.Graph.Id.Text] }, context.Time);
            try
            {
                context.Terminal.Warn(await LaunchRecorder.SubmitAsync(frozen, client, cancellationToken));
            }
            catch (SwarmException refusal) when (refusal.Code is ErrorCode.NobodyCanRun or ErrorCode.NotAllowed)
            {
                // Without a campaign, the next run is free to choose another agent.
                folder.Write(state, context.Time);
                throw;
            }
        }

        await StartMonitorAsync(cancellationToken);
        return ExitCode.Done;
    }

    private async Task StartMonitorAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> self = SelfExecutable.CommandPrefix();
        ProcessStartInfo start = new(self[0], [.. self.Skip(1), "pegasus", "exec", "--", RunMonitor.Name, folder.Path])
        {
            WorkingDirectory = "/",
        };
        Daemonizer.Request(start.Environment, folder.MonitorLog);
        using Process monitor = HostProgram.Start(start);
        long began = context.Time.GetTimestamp();
        while (!monitor.HasExited && folder.ReadState() is { Phase: RunPhase.Running, Monitor: 0 }
            && context.Time.GetElapsedTime(began) < LocalLease.StartTimeout)
        {
            await Task.Delay(s_poll, context.Time, cancellationToken);
        }
    }
}
