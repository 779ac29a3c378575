using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Monitors a job, or all elements of an array, until it ends, using the batch system's listings and the script's
/// markers. The markers take precedence, because a batch system forgets old jobs.
/// </summary>
internal sealed class JobMonitor(
    IBatchSystem system,
    BatchQueue queue,
    ActivityContext context,
    JobScript script,
    string id,
    JobSuspensions suspensions)
{
    private const int SignalBase = JobSignals.ExitCodeBase;
    private const int MaxTailBytes = 4096;

    // A job must be missing or unsatisfiable in this many consecutive listings before it is given up.
    private const int Strikes = 3;

    private readonly string _name = BatchPlugin.NameOf(context);
    private JobRequirements? _needs;

    private JobStartWatcher Start =>
        field ??= new(context, script, new($"running as job {id} of {system.Title}") { Suspensions = suspensions });

    /// <summary>Waits for a single job to end.</summary>
    /// <returns>The outcome; null if the batch system does not know the job and it left no exit record.</returns>
    internal async ValueTask<PluginOutcome?> RunAsync(CancellationToken cancellationToken)
    {
        PluginOutcome? end = null;
        await FollowAsync([null], (_, outcome) => end = outcome, ReportStatus, cancellationToken);
        return end is null ? null : SuspensionLog.Deduct(end, context.Folder);
    }

    /// <summary>Waits for all elements of an array to end.</summary>
    /// <param name="count">The number of elements.</param>
    /// <param name="ended">Receives each element's index and outcome; null for a lost element.</param>
    /// <param name="cancellationToken">Stops waiting; the job keeps running.</param>
    internal ValueTask RunAsync(int count, Action<int, PluginOutcome?> ended, CancellationToken cancellationToken)
    {
        bool hasBegun = false;
        return FollowAsync(
            [.. Enumerable.Range(0, count).Select(index => (int?)index)],
            (index, outcome) =>
            {
                hasBegun = true;
                ended(index!.Value, outcome);
            },
            (status, pollError) =>
            {
                // Once the array has started, the count of finished elements is the better progress report.
                if (!hasBegun || pollError is not null || status is { IsSuspended: true })
                {
                    ReportStatus(status, pollError);
                    hasBegun = pollError is null && status is { State: not JobState.Queued, IsSuspended: false };
                }
            },
            cancellationToken);
    }

    private async ValueTask FollowAsync(
        int?[] indices,
        Action<int?, PluginOutcome?> ended,
        Action<JobStatus?, string?> report,
        CancellationToken cancellationToken)
    {
        suspensions.Observe(id, isSuspended: false);
        long began = context.Time.GetTimestamp();
        List<Part> open = [.. indices.Select(index => new Part(index))];
        while (open.Count > 0)
        {
            JobListing listing;
            try
            {
                listing = await Start.WaitAsync(queue.NextAsync(), cancellationToken);
            }
            catch (OperationCanceledException) when (open.All(HasExited) && !context.TryLeaveRunning())
            {
                // The time limit may have passed between the end of the job and the next listing.
                listing = JobListing.None with { Error = null };
            }

            foreach (Part part in open)
            {
                // PBS has no arrays of one element: that is a plain job.
                part.Status = IgnoreIfForeign(listing.Jobs.GetValueOrDefault((id, part.Index))
                    ?? (indices.Length == 1 ? listing.Jobs.GetValueOrDefault((id, null)) : null));
                (part.HasEnded, PluginOutcome? outcome) = CheckPart(part, listing, listing.PolledAt > began);
                if (part.HasEnded)
                {
                    ended(part.Index, outcome is null ? null : outcome with { Ran = script.ReadTimes(part.Index) });
                }
            }

            open.RemoveAll(part => part.HasEnded);
            if (open.Count > 0)
            {
                Part? suspended = open.Find(part => part.Status is { IsSuspended: true });
                suspensions.Observe(id, suspended is not null);
                report((suspended ?? open[0]).Status, listing.Error);
            }
        }
    }

    private bool HasExited(Part part)
    {
        script.Refresh(part.Index);
        return script.ReadExitRecord(part.Index) is not null;
    }

    // A controller that lost its state reuses job ids.
    private JobStatus? IgnoreIfForeign(JobStatus? status) => status is null || status.Name == _name
        || !status.Name.StartsWith(BatchPlugin.NamePrefix, StringComparison.Ordinal) ? status : null;

    private (bool HasEnded, PluginOutcome? Outcome) CheckPart(Part part, JobListing listing, bool isNew)
    {
        if (part.Status is not { State: JobState.Queued })
        {
            script.Refresh(part.Index);
        }

        JobExitRecord? end = script.ReadExitRecord(part.Index);
        ProgramUsage usage = end?.Usage ?? ProgramUsage.None;
        if (end is { Code: 0 })
        {
            return (true, SuccessOf() with { Usage = usage });
        }

        if (listing.Error is not null)
        {
            return (false, null);
        }

        if (part.Status is { IsFinal: true } || (part.Status is null && end is not null))
        {
            JobStatus status = part.Status ?? new JobStatus(id, "", JobState.Failed);
            if (end is null && status is { Code: ErrorCode.ExitCode, ExitCode: JobScript.SkippedExitCode }
                && script.HasStarted(part.Index))
            {
                // A duplicate with the same name started instead: it was accepted late, after its response was lost.
                return (true, null);
            }

            return (true, OutcomeOf(status, part.Index, end?.Code) with { Usage = usage });
        }

        part.Strikes = (part.Status is null ? isNew : IsUnsatisfiable(part.Status, listing)) ? part.Strikes + 1 : 0;
        return part.Strikes < Strikes ? (false, null) : (true, part.Status is null ? null : RefusalOf(part.Status));
    }

    private PluginOutcome RefusalOf(JobStatus status) => new(
        ErrorCode.PluginRefused,
        $"{system.Title} will never run it ({status.Note}){RemedyOf(status)}; see 'swarm plugin check {system.Name}'");

    private static string RemedyOf(JobStatus? status) => status is { Remedy.Length: > 0 } ? $": {status.Remedy}" : "";

    private bool IsUnsatisfiable(JobStatus status, JobListing listing) => status.IsUnsatisfiable
        || (status.DoubtfulQueues.Length > 0
            && system.FitsNoQueue(
                status, _needs ??= queue.RequestOf(new BatchJobRequest(context.Spec, system).Needs), listing.Offers));

    private void ReportStatus(JobStatus? status, string? pollError)
    {
        if (pollError is not null && suspensions.ReportsOutage)
        {
            return;
        }

        string job = $"job {id} of {system.Title}";
        string silent = status is { IsSuspended: true } ? $"suspended as {job}, which" : system.Title;
        bool isListedWaiting = status is null or { State: JobState.Queued };
        bool isWaiting = isListedWaiting && !Start.HasStarted;

        // A listing can be older than the marker.
        string note = isWaiting == isListedWaiting ? status?.Note ?? "" : "";
        string? group = isWaiting && pollError is null && status is { Note.Length: > 0, Remedy: "" }
            ? queue.BlockingGroups.Keys.Min(StringComparer.Ordinal) : null;
        note += group is null ? "" : $", while the group '{group}' keeps idle workers";
        string line = pollError is not null ? $"{silent} is not responding: {pollError}"
            : status is null && isWaiting ? $"submitted as {job}"
            : isWaiting ? $"queued as {job}{(note.Length > 0 ? $": {note}" : "")}{RemedyOf(status)}"
            : (status is { IsSuspended: true } ? "suspended as " : "running as ") + job
                + (note.Length > 0 ? $" on {note}" : "");
        context.Progress.Report(new ActivityProgress(line)
        {
            IsWaiting = isWaiting,
            Suspensions = suspensions,
            Wait = status is { IsSuspended: true } && !isWaiting ? new Wait(WaitKind.Suspension)
                : group is null ? null : new Wait(WaitKind.IdleWorkers, group),
        });
    }

    private PluginOutcome SuccessOf() =>
        ProcessOutcome.DescribeSuccess(FunctionCalls.IsCall(context.Spec) ? Tail(context.ErrorLogPath) : "");

    private PluginOutcome OutcomeOf(JobStatus status, int? index, int? exit)
    {
        if (status.State == JobState.Completed)
        {
            return SuccessOf();
        }

        string job = $"job {id}{(index is null ? "" : $"_{index}")} of {system.Title}";
        if (status.State == JobState.Canceled)
        {
            return new PluginOutcome(ErrorCode.Canceled, $"{job} was canceled outside Swarm");
        }

        if (status.Code == ErrorCode.PluginRefused)
        {
            return RefusalOf(status);
        }

        if (status.MayBeWarned && exit is null && context.Spec.Checkpoint is not null)
        {
            status = status with { Code = ErrorCode.TimedOut };
        }

        bool isOwn = status.Code is ErrorCode.None or ErrorCode.ExitCode or ErrorCode.Signal;
        if (isOwn && exit is null && !script.HasStarted(index))
        {
            return new PluginOutcome(
                ErrorCode.JobLost,
                $"{job} did not start: {status.Note}; if that recurs, check that the nodes share fabric.root with "
                + $"'swarm agent doctor --batch {system.Name}'");
        }

        // An array of one element has the log of a single job.
        if (BatchText.ShowsMemoryKill(Tail(script.SystemLogPath))
            || (index + system.FirstIndex is { } n && BatchText.ShowsMemoryKill(Tail($"{script.SystemLogPath}{n}"))))
        {
            status = status with { Code = ErrorCode.OutOfMemory };
        }
        else if (isOwn && exit is null && status.ExitCode == 0)
        {
            // The job failed without a reason, which must not be reported as exit code 0.
            status = status with { Code = ErrorCode.JobLost };
        }
        else if (isOwn)
        {
            int code = exit ?? (status.Code == ErrorCode.Signal ? SignalBase + status.ExitCode : status.ExitCode);
            string errorLog = index is null ? context.ErrorLogPath
                : $"{ElementLogs.PrefixOf(context, script.Name)}{index}{ElementLogs.Error}";
            PluginOutcome own = ProcessOutcome.Describe(
                new ProcessResult(
                    code > SignalBase ? ProcessEnd.Signaled : ProcessEnd.Exited,
                    code > SignalBase ? code - SignalBase : code,
                    index is null ? Tail(context.OutputLogPath) : "",
                    Tail(errorLog)),
                null);
            return status.Remedy.Length == 0
                ? own : own with { Message = $"{own.Message}\n{MessageLayout.Hint}{status.Remedy}" };
        }

        string why = status.Code switch
        {
            ErrorCode.TimedOut => "ran longer than its walltime",
            ErrorCode.OutOfMemory => "exceeded its memory request; raise it with .Needs(memory: \"…\")",
            _ => $"was lost: {status.Note}",
        };
        return new PluginOutcome(status.Code, $"{job} {why}")
        {
            Facts = StatusFacts.Of(status.Code == ErrorCode.TimedOut ? StatusCause.WallTimeEnded : StatusCause.None),
        };
    }

    private static string Tail(string path)
    {
        try
        {
            SharedFiles.Revalidate(path);
            using FileStream file = File.OpenRead(path);
            file.Seek(-Math.Min(file.Length, MaxTailBytes), SeekOrigin.End);
            using StreamReader text = new(file);
            return text.ReadToEnd();
        }
        catch (IOException)
        {
            return "";
        }
    }

    /// <summary>The monitored job, or one of its elements.</summary>
    private sealed class Part(int? index)
    {
        internal int? Index { get; } = index;

        internal JobStatus? Status { get; set; }

        internal int Strikes { get; set; }

        internal bool HasEnded { get; set; }
    }
}
