using System.Diagnostics;
using ThreadState = System.Diagnostics.ThreadState;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Tells whether the calling thread is the only one of its process that can run. Libraries pass continuations through
/// the thread pool, and .NET does not say whose a queued work item is.
/// </summary>
internal static class ProcessRest
{
    /// <summary>Whether the pool has no work. This is cheap, but false while one of its threads is blocked.</summary>
    internal static bool IsPoolIdle()
    {
        ThreadPool.GetMaxThreads(out int all, out _);
        bool isEmpty = ThreadPool.PendingWorkItemCount == 0;
        ThreadPool.GetAvailableThreads(out int free, out _);
        return isEmpty && free == all;
    }

    /// <summary>Whether the system shows all other threads as waiting. This takes about a millisecond.</summary>
    internal static bool AreOthersWaiting()
    {
        // Between the readings of two threads, one may wake the other and then wait itself.
        long completed = ThreadPool.CompletedWorkItemCount;
        return CountRunning() <= 1 && CountRunning() <= 1 && completed == ThreadPool.CompletedWorkItemCount;
    }

    private static int CountRunning()
    {
        using Process self = Process.GetCurrentProcess();
        return self.Threads.Cast<ProcessThread>()
            .Count(thread => thread.ThreadState is ThreadState.Running or ThreadState.Ready or ThreadState.Standby);
    }
}
