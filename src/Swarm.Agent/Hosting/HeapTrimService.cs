using Swarm.Agent.Platform;

namespace Swarm.Agent.Hosting;

/// <summary>Returns memory to the system while the agent is idle.</summary>
internal sealed class HeapTrimService(AgentLifetime lifetime, TimeProvider time) : LoopService(lifetime)
{
    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        HeapTrimPolicy policy = new();
        CpuStarvation starvation = CpuStarvation.OfThisProcess(time);
        using PeriodicTimer timer = new(HeapTrimPolicy.Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            TimeSpan fullPause = GC.GetGCMemoryInfo(GCKind.FullBlocking).PauseDurations[0];
            HeapTrim trim = policy.Next(GC.GetTotalAllocatedBytes(), fullPause, starvation.IsStarved);
            if (trim == HeapTrim.Young)
            {
                GC.Collect(0);
            }
            else if (trim == HeapTrim.Full)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                _ = Libc.MallocTrim(0);
            }
        }
    }
}
