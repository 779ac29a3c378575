using Swarm.Agent.Control.Administration;
using Swarm.Agent.Execution.Attempts;

namespace Swarm.Agent.Hosting;

/// <summary>Samples the host's CPU and memory while the agent has attempts. An idle agent reads nothing.</summary>
internal sealed class HostSampleService(
    AgentLifetime lifetime, HostUsageMeter meter, ActivityRunner runner, TimeProvider time) : LoopService(lifetime)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(s_interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (runner.PendingTasks > 0)
            {
                await meter.SampleAsync(cancellationToken);
            }
        }
    }
}
