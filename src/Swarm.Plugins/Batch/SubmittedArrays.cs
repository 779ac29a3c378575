using Swarm.Model;
using Swarm.Plugins.Map;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The submitted job arrays of one attempt. Each is monitored while later ones still wait to be accepted.
/// </summary>
/// <param name="system">The batch system.</param>
/// <param name="queue">The batch system's queue.</param>
/// <param name="context">The attempt.</param>
/// <param name="journal">Records the elements that succeed.</param>
/// <param name="open">How many elements have no result yet.</param>
/// <param name="cancellationToken">Stops monitoring; the jobs keep running.</param>
internal sealed class SubmittedArrays(
    IBatchSystem system,
    BatchQueue queue,
    ActivityContext context,
    ElementJournal journal,
    int open,
    CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly ElementTally _tally = new(journal, open, context.Progress);
    private readonly ElementLogs _logs = new(context);
    private readonly JobSuspensions _suspensions = new(queue, context);
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly List<(JobScript Script, string Id)> _jobs = [];
    private readonly List<Task> _watches = [];
    private readonly TaskCompletionSource _atLimit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _longest;

    /// <summary>The arrays, in the order of their submission.</summary>
    internal IReadOnlyList<(JobScript Script, string Id)> Jobs => _jobs;

    /// <summary>Whether an element of them has not ended.</summary>
    internal bool HasQueued => _watches.Any(watch => !watch.IsCompleted);

    /// <summary>Whether so many elements have failed that the others must not run.</summary>
    internal bool IsAtLimit => _atLimit.Task.IsCompleted;

    /// <summary>What the attempt throws when it has canceled the arrays on request.</summary>
    internal ProgramStoppedException Stopped() =>
        new(_tally.Usage, cancellationToken) { Unfinished = journal.DescribeOpen(context.Spec) };

    /// <summary>Starts monitoring an array.</summary>
    internal void Add(JobScript script, string id)
    {
        _jobs.Add((script, id));
        _watches.Add(FollowAsync(script, id));
    }

    /// <summary>Waits for all arrays so far or for the limit on failures, and returns the combined outcome.</summary>
    internal async Task<PluginOutcome> WaitAsync()
    {
        Task all = Task.WhenAll(_watches);
        await await Task.WhenAny(_atLimit.Task, all);
        if (IsAtLimit)
        {
            await _stop.CancelAsync();
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        PluginOutcome sum = SuspensionLog.Deduct(_tally.Sum(context.Spec), context.Folder, _longest);
        return IsAtLimit && _tally.Unfinished > 0
            ? sum with { Message = $"{sum.Message}; StopAfterFailures canceled {_tally.Unfinished} others" } : sum;
    }

    /// <summary>Notes that the arrays were canceled, so that the rest of their output is collected.</summary>
    internal void OnCanceled() => _logs.EndAll();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_watches).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        await _logs.DisposeAsync();
    }

    private async Task FollowAsync(JobScript script, string id)
    {
        IReadOnlyList<int> elements = script.ReadElements();
        PluginOutcome lost = new(ErrorCode.JobLost, $"{system.Title} no longer knows job {id}");
        await new JobMonitor(system, queue, context, script, id, _suspensions).RunAsync(
            elements.Count,
            (place, outcome) =>
            {
                _logs.End(script.Name, place);
                TimeSpan ran = outcome?.Ran is var (start, end) ? end - start - script.ReadSuspended(place) : default;
                lock (_gate)
                {
                    _longest = ran > _longest ? ran : _longest;
                    _tally.Add(elements[place], outcome ?? lost);
                    if (_tally.Failures >= context.MaxFailedElements && _tally.Unfinished > 0)
                    {
                        _atLimit.TrySetResult();
                    }
                }
            },
            _stop.Token);
    }
}
