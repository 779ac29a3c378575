using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Deletes intermediate outputs whose consumers have all succeeded. It polls only while such outputs remain.
/// </summary>
internal sealed class IntermediateCollector(
    DiskContentStore store, TimeProvider time, ILogger logger, TaskSet tasks, CancellationToken stopping)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(30);

    // The calls of Start that no finished scan has covered.
    private int _requests;

    /// <summary>Starts polling unless it is already running.</summary>
    internal void Start()
    {
        if (Interlocked.Increment(ref _requests) == 1)
        {
            tasks.Start(RunAsync);
        }
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(s_interval, time, stopping);
            int covered = Volatile.Read(ref _requests);
            (int files, long bytes, bool isLeft) = await store.RemoveSpentAsync(stopping);
            if (files > 0)
            {
                Log.IntermediatesRemoved(logger, files, bytes);
            }

            if (!isLeft && Interlocked.CompareExchange(ref _requests, 0, covered) == covered)
            {
                return;
            }
        }
    }
}
