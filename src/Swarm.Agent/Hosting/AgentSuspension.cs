using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Ends the agent at SIGTERM, which speaks only of its own host. The local programs stop as usual. For the work on
/// workers and in batch jobs it is a restart that takes longer: the next process adopts that. <c>swarm agent stop</c>
/// ends that work too, and leaves only the unreported results of steps that cannot run again.
/// </summary>
internal sealed class AgentSuspension(
    AgentOptions options,
    CoreService core,
    ActivityRunner runner,
    ICoreReader reader,
    AgentMailbox mailbox,
    AgentRestart restart,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<AgentSuspension> logger,
    IAgentProgram? program = null)
{
    private static readonly TimeSpan s_inputTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Ends the local work and announces the absence, if there is other work. Else it does nothing.</summary>
    internal async Task RunAsync()
    {
        CancellationToken none = CancellationToken.None;
        ShutdownRequest? stop = lifetime.Request;
        if (program is null || (stop is null && !program.IsTerminated) || !core.IsRunning
            || !runner.Unfinished.Any(run => stop is null ? run.OutlastsHost : run.Scope.Spec.StartsOnce))
        {
            return;
        }

        runner.Leaves = stop is null ? LeftWork.OutlastingHost : LeftWork.IrreplaceableResults;
        await mailbox.PostAsync(new AgentInput.Operator(OperatorCommand.Leave), none);

        // The core starts no further run once it has read that.
        await reader.WaitAsync(state => state.IsDraining, s_inputTimeout, none);
        await WhenEndedAsync([.. runner.Unfinished.Where(run => stop is not null || !run.RunsElsewhere)])
            .WaitAsync(stop?.Grace ?? options.Grace, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        RunState[] late = [.. runner.Unfinished.Where(run => !run.IsPartOf(runner.Leaves))];
        await Task.WhenAll(late.Select(run => run.CancelAsync()));
        await WhenEndedAsync(late);

        // A result that is being stored or that waits must survive a reboot.
        await Task.WhenAll(runner.Unfinished.Select(run => run.Scope.Recorder.FlushAsync(none)));
        if (runner.Unfinished.Count() is > 0 and int left)
        {
            lifetime.HasLeftWork = true;
            await restart.AnnounceAsync();
            Log.LeavingWork(logger, left, options.Name);
        }
    }

    private static Task WhenEndedAsync(RunState[] runs) => Task.WhenAll(runs.Select(run => run.Settled.Task));
}
