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

    // A pass must not delay the next scan, which is the last one to see the campaigns that have been archived.
    private static readonly TimeSpan s_passLimit = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan s_minPause = TimeSpan.FromSeconds(1);

    private readonly Signal _passed = new();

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

    /// <summary>Delays a producer by one pass while outputs are spent faster than the disk can delete them.</summary>
    internal Task ThrottleAsync(CancellationToken cancellationToken) =>
        _passed.Next is var passed && store.IsDeletionBehind
            ? Signal.WaitAsync([passed], s_interval, time, cancellationToken) : Task.CompletedTask;

    private async Task RunAsync()
    {
        for (TimeSpan pause = s_interval; ;)
        {
            await Task.Delay(store.IsDeletionBehind || pause < s_minPause ? s_minPause : pause, time, stopping);
            long start = time.GetTimestamp();
            int covered = Volatile.Read(ref _requests);
            (int files, long bytes, bool isLeft) = await store.RemoveSpentAsync(s_passLimit, stopping);
            pause = s_interval - time.GetElapsedTime(start);
            _passed.Raise();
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
