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

    private int _isRunning;

    /// <summary>Starts polling unless it is already running.</summary>
    internal void Start()
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            tasks.Start(RunAsync);
        }
    }

    private async Task RunAsync()
    {
        bool isLeft = true;
        while (isLeft)
        {
            await Task.Delay(s_interval, time, stopping);
            (int files, long bytes, isLeft) = await store.RemoveSpentAsync(stopping);
            if (files > 0)
            {
                Log.IntermediatesRemoved(logger, files, bytes);
            }
        }

        Volatile.Write(ref _isRunning, 0);
    }
}
