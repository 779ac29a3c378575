using System.Collections.Concurrent;
using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Extends an attempt's time limit by the suspensions of its jobs. <see cref="SuspensionLog"/> has the past ones, and
/// only the batch system knows of a current one.
/// </summary>
internal sealed class JobSuspensions(BatchQueue queue, ActivityContext context)
{
    // A job is listed as running shortly before its node resumes it and it logs the suspension.
    private static readonly TimeSpan s_resumeDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_maxDelay = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, bool> _ids = [];

    internal void Add(string id) => _ids[id] = true;

    /// <summary>Waits until the jobs have had all their suspended time back.</summary>
    /// <param name="getOverdue">The time since the limit elapsed.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async Task WaitOutAsync(Func<TimeSpan> getOverdue, CancellationToken cancellationToken)
    {
        while (true)
        {
            JobListing listing = await queue.PollNowAsync(cancellationToken);
            bool wasSuspended = IsSuspendedIn(listing);
            ControllerWait wait = queue.WaitOf(context);
            while (listing.Error is null ? IsSuspendedIn(listing) : TryWait(wait, listing.Error))
            {
                wait = listing.Error is null ? queue.WaitOf(context) : wait;
                listing = await queue.FreshAsync(cancellationToken);
                wasSuspended |= IsSuspendedIn(listing);
            }

            await Task.Delay(wasSuspended ? s_resumeDelay : TimeSpan.Zero, context.Time, cancellationToken);
            TimeSpan left = SuspensionLog.ReadTotal(context.Folder) - getOverdue();
            if (left <= TimeSpan.Zero)
            {
                return;
            }

            await Task.Delay(left < s_maxDelay ? left : s_maxDelay, context.Time, cancellationToken);
        }
    }

    // A silent batch system could not cancel the job either, so waiting for it wastes nothing.
    private static bool TryWait(ControllerWait wait, string error)
    {
        try
        {
            wait.OnSilent(error);
            return true;
        }
        catch (SwarmException)
        {
            return false;
        }
    }

    private bool IsSuspendedIn(JobListing listing) =>
        listing.Jobs.Values.Any(job => job.IsSuspended && _ids.ContainsKey(job.Id));
}
