using System.Collections.Concurrent;
using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The access to a site's batch system that all attempts share: it limits concurrent submissions, and batches all
/// status queries and all cancellations into one command each per poll.
/// </summary>
/// <remarks>
/// Polling only runs while a caller waits for the next listing. The exception is jobs that did not end in time after a
/// cancellation, which are canceled again until they end. The poll interval is short after a change and grows while
/// nothing changes.
/// </remarks>
internal sealed class BatchQueue(IBatchSystem system, PluginSite site) : IAsyncDisposable
{
    private const int SubmissionsAtOnce = 4;

    // Jobs that have ended count against the user's limit for a moment longer, so retry a few times.
    private const int MaxLimitRetries = 4;

    // An empty listing, or one that is cut between two lines, looks valid. So a job that vanishes without an end keeps
    // its last status for this many listings.
    private const int ToleratedAbsences = 2;
    private const string TruncatedListing =
        "its job listing was truncated: free space below fabric.root, or raise execution.maxLogBytes";

    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_commandTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_offersLifetime = TimeSpan.FromMinutes(5);

    // A submit command passes its variables on to the job, on whose node the agent's TMPDIR may not exist.
    private readonly Dictionary<string, string> _environment = new(site.Environment.Where(one => one.Key != "TMPDIR"));

    // By queue, the refusal after which another form of the request was accepted. Later jobs start with that form.
    private readonly ConcurrentDictionary<string, string> _rephrased = new(StringComparer.Ordinal);

    private readonly PollThrottle _throttle = new(site.PollInterval, site.Time);
    private readonly SemaphoreSlim _submitting = new(SubmissionsAtOnce);
    private readonly CancellationTokenSource _ending = new();
    private readonly Lock _gate = new();
    private readonly HashSet<string> _pendingCancels = new(StringComparer.Ordinal);
    private readonly List<JobStatus> _expected = [];
    private TaskCompletionSource _wakeUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<JobListing> _next = Task.FromResult(JobListing.None);
    private Task _cancelingRemaining = Task.CompletedTask;
    private JobListing _last = JobListing.None;
    private (long ReadAt, string Output)? _offers;
    private TimeSpan _pollInterval = s_shortest;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await ((Task)_next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _cancelingRemaining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _submitting.Dispose();
        _ending.Dispose();
    }

    /// <summary>The worker groups that keep idle nodes while other jobs of the user wait for room.</summary>
    internal ConcurrentDictionary<string, bool> BlockingGroups { get; } = [];

    /// <summary>Begins an attempt's wait for the batch system.</summary>
    internal ControllerWait WaitOf(ActivityContext context) => new(system, context, site.Time);

    /// <summary>The part of a job's needs that this site is asked for.</summary>
    internal JobRequirements RequestOf(JobRequirements needs) => OmittedNeeds.Apply(needs, site);

    /// <summary>The first of the batch system's commands that is not on PATH; null if all are.</summary>
    internal string? MissingTool()
    {
        string[] folders = site.Environment.GetValueOrDefault("PATH", "").Split(':');
        return system.Tools.FirstOrDefault(tool => !folders.Any(folder => File.Exists(Path.Combine(folder, tool))));
    }

    /// <summary>Runs one of the batch system's commands.</summary>
    internal ValueTask<ProcessResult> RunAsync(
        IReadOnlyList<string> command,
        CancellationToken cancellationToken,
        TimeSpan? limit = null,
        string? outputPath = null) =>
        site.Processes.RunAsync(
            new ProcessSpec
            {
                FileName = command[0],
                Arguments = [.. command.Skip(1)],
                WorkingDirectory = "/",
                Environment = _environment,
                TimeLimit = limit ?? s_commandTimeout,
                OutputPath = outputPath,
            },
            cancellationToken);

    /// <summary>Submits a job, retrying transient rejections indefinitely.</summary>
    /// <param name="job">The job.</param>
    /// <param name="known">The ids of other jobs with the same name.</param>
    /// <param name="onRefused">Receives the reason for each wait, and whether it is the user's job limit.</param>
    /// <param name="onSilent">Receives the error of each poll that fails meanwhile.</param>
    /// <param name="tryShrink">
    /// Whether the caller will handle this rejection by submitting a smaller job instead of waiting.
    /// </param>
    /// <param name="cancellationToken">Cancels the call; the job may still have been accepted.</param>
    /// <returns>The job's id, or the reason for a permanent rejection.</returns>
    internal async ValueTask<(string? Id, string Refusal)> SubmitAsync(
        JobSpec job,
        string[] known,
        Action<string, bool> onRefused,
        Action<string> onSilent,
        Func<string, bool> tryShrink,
        CancellationToken cancellationToken)
    {
        JobRequirements asked = RequestOf(job.Needs);
        string? cause = _rephrased.GetValueOrDefault(asked.Queue);
        job = job with
        {
            Variables = _environment.Keys,
            Needs = (cause is null ? null : system.Rephrase(asked, cause)) ?? asked,
        };
        for (int limitRetries = 0; ;)
        {
            ProcessResult result = await SubmitOnceAsync(job, cancellationToken);
            bool isAccepted = result is { End: ProcessEnd.Exited, ExitCode: 0 };

            // Flux may accept some elements and fail on others, which then count as lost.
            if ((isAccepted || job.Elements > 0) && system.ReadId(job, result.OutputTail) is { } id)
            {
                if (cause is not null)
                {
                    _rephrased[asked.Queue] = cause;
                }

                PollSoon();
                return (id, "");
            }

            // Slurm names the limit in the line before the last, and HTCondor may do so further up.
            string error = isAccepted ? "it printed no job id" : LastLines(result, 2);
            string all = $"{result.ErrorTail}\n{result.OutputTail}";
            bool isTransient = result.End == ProcessEnd.TimedOut || system.IsTransient(all);

            // A command that was killed, or printed no id, may have submitted the job.
            bool isUncertain = isAccepted || result.End == ProcessEnd.Signaled;
            if (!isUncertain && result.End == ProcessEnd.Exited && system.Rephrase(job.Needs, all) is { } other)
            {
                (job, cause) = (job with { Needs = other }, all);
                continue;
            }

            if (!isUncertain && (tryShrink(all) || !isTransient))
            {
                return (null, error + OmittedNeeds.RemedyFor(asked, all));
            }

            onRefused(error, system.IsUserJobLimit(all));
            JobListing listing = await WaitForListingAsync(onSilent, cancellationToken);
            if (listing.IdsOf(job.Name).Except(known).FirstOrDefault() is { } taken)
            {
                // The job was accepted, and only the response was lost.
                return (taken, "");
            }

            // A user who hits the job limit with no jobs queued would wait forever.
            limitRetries =
                system.IsUserJobLimit(all) && listing.Jobs.Values.All(other => other.IsFinal) ? limitRetries + 1 : 0;
            if (isUncertain || limitRetries == MaxLimitRetries)
            {
                return (null, error);
            }
        }
    }

    // The semaphore is held for one try only, so a job that waits for quota does not block others.
    private async ValueTask<ProcessResult> SubmitOnceAsync(JobSpec job, CancellationToken cancellationToken)
    {
        await _submitting.WaitAsync(cancellationToken);
        try
        {
            return await RunAsync(system.SubmitCommand(job), cancellationToken);
        }
        finally
        {
            _submitting.Release();
        }
    }

    /// <summary>Counts a job that was just submitted as listed, so that one listing cannot lose it.</summary>
    internal void Expect(JobStatus job)
    {
        lock (_gate)
        {
            _expected.Add(job);
        }
    }

    /// <summary>The ids of all jobs with this name, according to a fresh listing.</summary>
    internal async ValueTask<IEnumerable<string>> FindAsync(string name, CancellationToken cancellationToken)
    {
        JobListing first = await PollNowAsync(cancellationToken);
        return (first.Error is null ? first : await WaitForListingAsync(_ => { }, cancellationToken)).IdsOf(name);
    }

    /// <summary>A fresh listing, without waiting for the poll interval.</summary>
    internal async ValueTask<JobListing> PollNowAsync(CancellationToken cancellationToken)
    {
        using IDisposable prompt = _throttle.Suspend();
        PollSoon();
        return await FreshAsync(cancellationToken);
    }

    /// <summary>Waits for the first successful poll that starts after now.</summary>
    /// <param name="onError">Receives the error of each failed poll.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal async ValueTask<JobListing> WaitForListingAsync(
        Action<string> onError, CancellationToken cancellationToken)
    {
        while (true)
        {
            JobListing listing = await FreshAsync(cancellationToken);
            if (listing.Error is null)
            {
                return listing;
            }

            onError(listing.Error);
        }
    }

    /// <summary>The first poll that starts after now, which includes everything submitted so far.</summary>
    internal async ValueTask<JobListing> FreshAsync(CancellationToken cancellationToken)
    {
        long now = site.Time.GetTimestamp();
        while (true)
        {
            JobListing listing = await NextAsync().WaitAsync(cancellationToken);
            if (listing.PolledAt >= now)
            {
                return listing;
            }
        }
    }

    /// <summary>The result of the next poll.</summary>
    internal Task<JobListing> NextAsync()
    {
        lock (_gate)
        {
            if (_next.IsCompleted)
            {
                _next = PollAsync();
            }

            return _next;
        }
    }

    /// <summary>Cancels jobs and waits up to the limit for the batch system to confirm that they have ended.</summary>
    /// <returns>Whether it did.</returns>
    internal async ValueTask<bool> CancelAsync(IReadOnlyCollection<string> ids, TimeSpan limit)
    {
        lock (_gate)
        {
            _pendingCancels.UnionWith(ids);
        }

        using IDisposable prompt = _throttle.Suspend();
        PollSoon();
        long began = site.Time.GetTimestamp();
        while (limit - site.Time.GetElapsedTime(began) is { } left && left > TimeSpan.Zero)
        {
            // The batch system's commands may hang for longer.
            JobListing listing = await TryNextAsync(left);
            if (listing.Error is null && listing.PolledAt >= began
                && !listing.Jobs.Values.Any(job => !job.IsFinal && ids.Contains(job.Id)))
            {
                return true;
            }
        }

        lock (_gate)
        {
            if (_cancelingRemaining.IsCompleted)
            {
                _cancelingRemaining = CancelRemainingAsync();
            }
        }

        return false;
    }

    private async ValueTask<JobListing> TryNextAsync(TimeSpan limit)
    {
        try
        {
            return await NextAsync().WaitAsync(limit, site.Time);
        }
        catch (TimeoutException)
        {
            return JobListing.None;
        }
    }

    /// <summary>The last line of a failed command's output.</summary>
    internal static string LastLine(ProcessResult result) => LastLines(result, 1);

    private static string LastLines(ProcessResult result, int count)
    {
        string output = string.IsNullOrWhiteSpace(result.ErrorTail) ? result.OutputTail : result.ErrorTail;
        string last = string.Join(" | ", output.Trim().Split('\n', StringSplitOptions.TrimEntries).TakeLast(count));
        return result.End == ProcessEnd.TimedOut
            ? "it timed out"
            : last.Length > 0 ? Printable.Of(last, 300) : $"exit code {result.ExitCode}";
    }

    // Each poll repeats the pending cancellations and drops the jobs that have ended.
    private async Task CancelRemainingAsync()
    {
        await Task.Yield();
        while (PendingCancels().Length > 0)
        {
            await NextAsync();
        }
    }

    private async Task<JobListing> PollAsync()
    {
        await Task.Yield();
        CancellationToken token = _ending.Token;
        Task wakeUp = Volatile.Read(ref _wakeUp).Task;
        await Task.WhenAny(wakeUp, Task.Delay(_pollInterval, site.Time, token));
        await Task.Delay(s_shortest, site.Time, token);
        await _throttle.WaitAsync(token);
        Interlocked.Exchange(ref _wakeUp, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

        // Snapshot first: a job canceled later may also have been submitted later, so its absence from this listing
        // would prove nothing.
        string[] pendingCancels = PendingCancels();
        JobListing listing;
        try
        {
            listing = await ListAsync(pendingCancels, token);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A local disk or descriptor problem; the jobs' states are unknown.
            listing = new JobListing(site.Time.GetTimestamp(), Printable.Of(failure.Message, 300), _last.Jobs);
        }

        Record(listing, pendingCancels);
        return listing;
    }

    // Sends the pending cancellations, then lists all jobs.
    private async ValueTask<JobListing> ListAsync(string[] pendingCancels, CancellationToken token)
    {
        if (pendingCancels.Length > 0)
        {
            await RunAsync(system.CancelCommand(pendingCancels, _last.Jobs.Values), token);
        }

        // A listing of thousands of jobs exceeds the in-memory tail of a program's output.
        string path = Path.Combine(site.Folder, $"{system.Name}.jobs");
        File.Delete(path);
        long askedAt = site.Time.GetTimestamp();
        ProcessResult result = await RunAsync(system.ListCommand, token, outputPath: path);
        if (result.IsOutputCut)
        {
            // Jobs missing from a truncated listing may still be running.
            return new JobListing(askedAt, TruncatedListing, _last.Jobs);
        }

        IReadOnlyList<JobStatus>? jobs = result.End != ProcessEnd.Exited ? null : system.ReadList(
            result.ExitCode, File.Exists(path) ? File.ReadAllText(path) : "", result.ErrorTail);
        if (jobs is null)
        {
            bool isUnreadable = result is { End: ProcessEnd.Exited, ExitCode: 0 };
            string why = isUnreadable ? "its job listing is truncated or unreadable: " : "";
            return new JobListing(askedAt, why + LastLine(result), _last.Jobs);
        }

        if (jobs.Where(job => job.NeedsCancel).Select(job => job.ElementId ?? job.Id).Take(system.MaxElements).ToArray()
            is { Length: > 0 } stopped)
        {
            await RunAsync(system.CancelCommand(stopped, jobs), token);
        }

        string offers = jobs.Any(job => job.DoubtfulQueues.Length > 0) ? await ReadOffersAsync(token) : "";
        return new JobListing(askedAt, null, ById([.. Unconfirmed(), .. jobs])) { Offers = offers };
    }

    private async ValueTask<string> ReadOffersAsync(CancellationToken token)
    {
        if (_offers is not { } known || site.Time.GetElapsedTime(known.ReadAt) > s_offersLifetime)
        {
            ProcessResult result = await RunAsync(system.OffersCommand!, token);
            string output = result is { End: ProcessEnd.Exited, ExitCode: 0 } ? result.OutputTail : "";
            _offers = (site.Time.GetTimestamp(), output);
        }

        return _offers.Value.Output;
    }

    // The unfinished jobs that were known before this listing, in case it lacks them.
    private JobStatus[] Unconfirmed()
    {
        lock (_gate)
        {
            JobStatus[] known = [.. _last.Jobs.Values, .. _expected];
            _expected.Clear();
            return
            [
                .. known.Where(job => !job.IsFinal && job.Absences < ToleratedAbsences)
                    .Select(job =>
                        job with { Absences = job.Absences + 1, IsUnsatisfiable = false, DoubtfulQueues = "" }),
            ];
        }
    }

    private string[] PendingCancels()
    {
        lock (_gate)
        {
            return [.. _pendingCancels];
        }
    }

    private void Record(JobListing listing, string[] pendingCancels)
    {
        bool hasChanged = listing.Jobs.Count != _last.Jobs.Count
            || (listing.Error is null && listing.Jobs.Values.Any(job => job.Absences > 0))
            || listing.Jobs.Any(job => _last.Jobs.GetValueOrDefault(job.Key)?.State != job.Value.State);
        _pollInterval =
            hasChanged ? s_shortest : TimeSpan.FromTicks(Math.Min(s_longest.Ticks, _pollInterval.Ticks * 3 / 2));
        _last = listing;
        if (listing.Error is null)
        {
            lock (_gate)
            {
                _pendingCancels.ExceptWith(pendingCancels.Except(listing.Named(_ => true)));
            }
        }
    }

    private void PollSoon()
    {
        _pollInterval = s_shortest;
        Volatile.Read(ref _wakeUp).TrySetResult();
    }

    private static Dictionary<(string, int?), JobStatus> ById(IReadOnlyList<JobStatus> jobs)
    {
        Dictionary<(string, int?), JobStatus> byId = [];
        foreach (JobStatus job in jobs)
        {
            byId[(job.Id, job.Element)] = job;
        }

        return byId;
    }
}
