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
    private const int MaxResumeSeconds = 10;

    private static readonly TimeSpan s_maxDelay = TimeSpan.FromDays(1);

    // For each job's id, since when it has been listed as suspended.
    private readonly ConcurrentDictionary<string, long?> _since = [];

    /// <summary>Whether the limit is due, and the wait for a silent batch system is being reported.</summary>
    internal bool ReportsOutage { get; private set; }

    private long Now => context.Time.GetUtcNow().ToUnixTimeSeconds();

    internal void Observe(string id, bool isSuspended) =>
        _since[id] = isSuspended ? _since.GetValueOrDefault(id) ?? Now : null;

    /// <summary>The suspended time so far, also of a job that was killed before it could log it.</summary>
    internal TimeSpan ReadTotal() =>
        SuspensionLog.ReadTotal(context.Folder, _since.Values.OfType<long>().Select(since => (since, Now)));

    /// <summary>
    /// Waits until the jobs have had their suspended time back and are running, so that they can save a checkpoint.
    /// </summary>
    /// <param name="getOverdue">The time since the limit elapsed.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async Task WaitOutAsync(Func<TimeSpan> getOverdue, CancellationToken cancellationToken)
    {
        while (await AnswerAsync(await queue.PollNowAsync(cancellationToken), cancellationToken) is { } listing)
        {
            TimeSpan logged = SuspensionLog.ReadTotal(context.Folder);
            if (logged - getOverdue() is { Ticks: > 0 } left)
            {
                await Task.Delay(left < s_maxDelay ? left : s_maxDelay, context.Time, cancellationToken);
            }
            else if (!IsSuspendedIn(listing) || !await WaitForResumeAsync(logged, cancellationToken))
            {
                return;
            }
        }
    }

    // Returns false if the batch system stays silent.
    private async Task<bool> WaitForResumeAsync(TimeSpan logged, CancellationToken cancellationToken)
    {
        while (await AnswerAsync(await queue.FreshAsync(cancellationToken), cancellationToken) is { } listing)
        {
            if (!IsSuspendedIn(listing))
            {
                for (int i = 0; i < MaxResumeSeconds && SuspensionLog.ReadTotal(context.Folder) == logged; i++)
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), context.Time, cancellationToken);
                }

                return true;
            }

            logged = SuspensionLog.ReadTotal(context.Folder);
        }

        return false;
    }

    // This listing or the next that succeeds; null after the activity's limit on waiting. A silent batch system could
    // not cancel the job either, so waiting for it wastes nothing.
    private async Task<JobListing?> AnswerAsync(JobListing listing, CancellationToken cancellationToken)
    {
        try
        {
            ReportsOutage = listing.Error is not null;
            return ReportsOutage
                ? await queue.WaitForListingAsync(queue.WaitOf(context).OnSilent, cancellationToken) : listing;
        }
        catch (SwarmException)
        {
            return null;
        }
        finally
        {
            ReportsOutage = false;
        }
    }

    private bool IsSuspendedIn(JobListing listing) =>
        listing.Jobs.Values.Any(job => job.IsSuspended && _since.ContainsKey(job.Id));
}
