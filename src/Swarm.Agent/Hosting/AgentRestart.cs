using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Restarts the agent as an announced crash: it tells the log, stops nothing, and replaces its process. The next one
/// adopts the work in the same way in both cases.
/// </summary>
internal sealed class AgentRestart(
    AgentOptions options,
    ICoreReader reader,
    IEventLog eventLog,
    LogHosting hosting,
    AddressCheck address,
    AgentMailbox mailbox,
    Keepers keepers,
    PluginCatalog plugins,
    ProcessRunner processes,
    AgentFolders folders,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<AgentRestart> logger,
    IAgentProgram? program = null)
{
    private static readonly TimeSpan s_leaveTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_voteTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_replyTime = TimeSpan.FromMilliseconds(300);

    /// <summary>Checks that a restart is safe, and requests it.</summary>
    /// <exception cref="SwarmException">It is not; the agent goes on.</exception>
    internal async Task RequestAsync(CancellationToken cancellationToken)
    {
        const string Drain = "run 'swarm agent drain', and restart it when it is idle";
        bool isIdle = await reader.QueryAsync((core, _) => core.Queries.IsIdle, cancellationToken);
        string? error = program is null ? "it is the agent of --local; stop it and start another"
            : !isIdle && keepers.HasFailed ? $"its programs have no keeper (see its log); {Drain}"
            : await program.GetRestartErrorAsync(options, cancellationToken);
        if (error is null && await FindUnadoptableAsync(cancellationToken) is { } lost)
        {
            error = $"it would end '{Printable.Of(lost.Name)}', which plugin '{lost.Plugin}' cannot continue; {Drain}";
        }

        // A new process starts its own broker at the new address.
        if (error is null && !eventLog.IsConnected && !(hosting.Standalone is not null && address.IsLost))
        {
            error = "it cannot reach the log, so a new process could not start; it rejoins by itself when that is back";
        }

        if (error is not null || lifetime.Ended.IsCompleted)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"agent '{options.Name}' was not restarted: {error ?? "it is stopping"}");
        }

        lifetime.RequestRestart();
    }

    /// <summary>Carries a request out. It returns only if the agent is told to stop meanwhile.</summary>
    internal async Task RunAsync()
    {
        Log.Restarting(logger);
        await Task.WhenAll(Task.Delay(s_replyTime, time, CancellationToken.None), AnnounceAsync());
        if (!lifetime.Interrupted.IsCancellationRequested && lifetime.Request is null)
        {
            throw program!.Replace();
        }
    }

    /// <summary>Leaves the swarm, and tells the log that another process follows this one.</summary>
    internal async Task AnnounceAsync()
    {
        CancellationToken none = CancellationToken.None;
        await mailbox.PostAsync(new AgentInput.Operator(OperatorCommand.Restart), none);
        await reader.WaitAsync(core => core.HasLeft, s_leaveTimeout, none);
        await reader.WaitAsync(core => !core.Queries.NeedsVoteOf(core.Self), s_voteTimeout, none);
    }

    private async Task<ActivitySpec?> FindUnadoptableAsync(CancellationToken cancellationToken)
    {
        (ActivitySpec? Spec, CampaignOwner? Owner, string Folder)[] running = await reader.QueryAsync(
            (core, _) => core.Queries.Runs.Where(run => run.State == ActivityState.Running)
                .Select(run => (
                    core.Queries.Find(run.Activity.Campaign)?.Graph.Activities[run.Activity.Index],
                    core.Queries.Find(run.Activity.Campaign)?.Owner,
                    folders.Run(run.Activity, run.Attempt)))
                .ToArray(),
            cancellationToken);

        // An assembly needs a handle. A plugin program that has one is killed, and its sandbox or container with it.
        ReadOnlyMounts mounts = new(processes);
        return running.FirstOrDefault(run => run.Spec is { } spec && plugins.Find(spec.Plugin) is GuardedPlugin plugin
            && (SavedJobHandle.IsIn(run.Folder)
                ? plugin is { IsReplayable: true, EnclosesElsewhere: false } && mounts.IsEnclosed(spec, run.Owner!)
                : !plugin.IsReplayable)).Spec;
    }
}
