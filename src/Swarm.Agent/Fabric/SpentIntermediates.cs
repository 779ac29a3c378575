using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution;

namespace Swarm.Agent.Fabric;

/// <summary>
/// Deletes intermediate outputs whose consumers have all succeeded. It polls only while such outputs remain.
/// </summary>
internal sealed class SpentIntermediates(
    DiskContentStore store, TimeProvider time, ILogger logger, TaskSet tasks, CancellationToken stopping)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(30);

    private int _isLooking;

    /// <summary>Starts polling unless it is already running.</summary>
    internal void Begin()
    {
        if (Interlocked.Exchange(ref _isLooking, 1) == 0)
        {
            tasks.Start(LookAsync);
        }
    }

    private async Task LookAsync()
    {
        bool isLeft = true;
        while (isLeft)
        {
            await Task.Delay(s_pause, time, stopping);
            (int files, long bytes, isLeft) = await store.RemoveSpentAsync(stopping);
            if (files > 0)
            {
                Log.IntermediatesRemoved(logger, files, bytes);
            }
        }

        Volatile.Write(ref _isLooking, 0);
    }
}
