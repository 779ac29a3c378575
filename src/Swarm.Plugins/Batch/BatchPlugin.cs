using Swarm.Model;
using Swarm.Plugins.Map;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Runs programs as batch jobs. A job outlives the agent: its script leaves marker files in the attempt's folder, and
/// its name and id are stored before and after submission.
/// </summary>
internal sealed class BatchPlugin(IBatchSystem system) : IActivityPlugin, IPilotHost, IAsyncDisposable
{
    /// <summary>The prefix of all Swarm job names.</summary>
    internal const string NamePrefix = "swarm-";

    private const int GeneratedIdLength = 32;

    private static readonly TimeSpan s_reportTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromMinutes(1);

    private BatchQueue? _queue;
    private BatchPilots? _pilots;
    private MapResumeStore? _earlier;

    /// <inheritdoc/>
    public string Name => system.Name;

    /// <inheritdoc/>
    public string Description => $"runs a program as a job of {system.Title}";

    /// <inheritdoc/>
    public bool WaitsElsewhere => true;

    /// <inheritdoc/>
    public bool EnclosesElsewhere => true;

    private BatchQueue Queue => _queue ?? throw NotStarted();

    private BatchPilots Pilots => _pilots ?? throw NotStarted();

    /// <inheritdoc/>
    public void Begin(PluginSite site)
    {
        _queue = new BatchQueue(system, site);
        _pilots = new BatchPilots(system, _queue);
        _earlier = new MapResumeStore(site);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _queue?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        if (Queue.MissingTool() is { } tool)
        {
            return new PluginReport(false, "", [$"{tool} is not on PATH; install {system.Title}'s commands here"]);
        }

        // An unreachable controller may be back when an activity arrives, but broken commands stay broken.
        ProcessResult version = await Queue.RunAsync(system.VersionCommand, cancellationToken, s_reportTimeout);
        string found = system.ReadVersion(version.OutputTail);
        if (system.OffersCommand is not { } command || version.ExitCode != 0)
        {
            return Report(version, found, []);
        }

        ProcessResult offers = await Queue.RunAsync(command, cancellationToken, s_reportTimeout);
        return offers.ExitCode != 0 ? Report(offers, found, [])
            : Report(offers, found, system.ReadOffers(offers.OutputTail)) with
            {
                Queues = system.ReadQueues(offers.OutputTail),
            };
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) => new BatchJobRequest(activity, system).Problems;

    /// <inheritdoc/>
    public IReadOnlyList<string> CheckPilot(PilotOrder order) => BatchPilots.Check(system, order);

    /// <inheritdoc/>
    public ValueTask<string> SubmitPilotAsync(
        PilotOrder order, Action<string> onWaiting, CancellationToken cancellationToken) =>
        Pilots.SubmitAsync(order, onWaiting, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<PilotJob>?> PilotsAsync(string prefix, CancellationToken cancellationToken) =>
        Pilots.ListAsync(prefix, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> EndPilotsAsync(IReadOnlyCollection<string> ids, TimeSpan limit) =>
        Queue.CancelAsync(ids, limit);

    /// <inheritdoc/>
    void IPilotHost.SetBlocking(string group, bool isBlocking) =>
        _ = isBlocking ? Queue.BlockingGroups.TryAdd(group, true) : Queue.BlockingGroups.TryRemove(group, out _);

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(new BatchJobRequest(context.Spec, system).Elements > 0
            ? MapResumeStore.CheckInputs(context) : PluginOutcome.Done);

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) =>
        new BatchJobRequest(activity, system).Elements > 0 ? StreamFeatures.Input : StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public int ThreadsPerProgram(ActivitySpec activity) =>
        Math.Max(1, new BatchJobRequest(activity, system).Needs.CoresPerTask);

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        BatchJobRequest order = new(context.Spec, system);
        if (context.Enclosure is { IsRequired: true } && BatchJobRequest.GetEscape(context.Spec) is { } escape)
        {
            return new PluginOutcome(ErrorCode.PluginRefused, $"this agent requires a sandbox for it, and {escape}");
        }

        if (order.Elements > 0)
        {
            return await RunElementsAsync(context, order, cancellationToken);
        }

        await CancelEarlierJobsAsync(context, cancellationToken);
        JobScript script = ScriptOf(context, 0, order);
        script.Write(NameOf(context), context, order.Command(context.Arguments, context.Enclosure));
        (string? id, string refusal) = await SubmitAsync(
            context, script, SpecOf(context, script, order), [], _ => false, cancellationToken);
        if (id is null)
        {
            await context.RememberAsync("", CancellationToken.None);
            return Refused(refusal);
        }

        return await FollowAsync(context, script, id, cancellationToken)
            ?? new PluginOutcome(ErrorCode.JobLost, $"{system.Title} no longer knows job {id}");
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken)
    {
        string[] words = handle.Split(' ');
        string[] ids = words.Length > 1 ? words[1..] : [.. await Queue.FindAsync(words[0], cancellationToken)];
        int elements = new BatchJobRequest(context.Spec, system).Elements;
        if (elements == 0)
        {
            return ids.Length == 0 ? null : await FollowAsync(context, ScriptOf(context, 0), ids[0], cancellationToken);
        }

        JobScript[] scripts = [.. ids.Select((_, part) => ScriptOf(context, part))];
        using ElementJournal journal = new(context.WorkingDirectory, elements);
        int[] submitted = [.. scripts.SelectMany(script => script.ReadElements())];
        int unsubmitted = journal.Open.Except(submitted).Count();
        await using SubmittedArrays parts = new(
            system, Queue, context, journal, submitted.Length + unsubmitted, cancellationToken);
        try
        {
            Array.ForEach([.. scripts.Zip(ids)], job => parts.Add(job.First, job.Second));
            PluginOutcome outcome = await FinishAsync(context, parts);

            // The agent crashed before all parts were submitted. The submitted ones have now ended and are in the
            // journal, so the run that follows a null result only does the rest.
            return unsubmitted > 0 && !parts.IsAtLimit ? null : _earlier!.Close(context, outcome);
        }
        catch (OperationCanceledException) when (!context.TryLeaveRunning())
        {
            await CancelAsync(context, parts);
            throw parts.Stopped();
        }
    }

    /// <inheritdoc/>
    public async ValueTask AbandonAsync(string handle, CancellationToken cancellationToken)
    {
        string[] words = handle.Split(' ');
        if (!await CancelAsync(words[0], words[1..]))
        {
            throw new SwarmException(
                ErrorCode.JobLost, $"{system.Title} did not confirm that job '{words[0]}' has ended");
        }
    }

    /// <summary>The name of an attempt's jobs.</summary>
    internal static string NameOf(ActivityContext context) => $"{PrefixOf(context.Id)}{context.Attempt}";

    private static InvalidOperationException NotStarted() => new("the plugin was used before Begin was called");

    private static JobScript ScriptOf(ActivityContext context, int part, BatchJobRequest? order = null) =>
        new(Path.Combine(context.Folder, $"job{part}"))
        {
            Prologue = order?.Prologue ?? "",
            MpiSetup = order?.MpiSetup ?? "",
        };

    private static string PrefixOf(ActivityId activity) => $"{NamePrefix}{activity.Campaign}-{activity.Index}-";

    private static JobSpec SpecOf(ActivityContext context, JobScript script, BatchJobRequest order) => new()
    {
        Name = NameOf(context),
        Script = script.Path,
        WorkingDirectory = context.WorkingDirectory,
        SystemLogPath = script.SystemLogPath,
        Needs = order.Needs,
        HasLauncher = context.Spec.Options.ContainsKey("launcher"),
        Grace = context.Spec.Checkpoint is { } policy ? policy.Grace ?? JobSignals.DefaultGrace : null,
    };

    private PluginOutcome Refused(string why) =>
        new(ErrorCode.PluginRefused, $"{system.Title} refuses the job: {why}");

    private PluginReport Report(ProcessResult last, string version, IReadOnlyList<string> offers)
    {
        bool succeeded = last is { End: ProcessEnd.Exited, ExitCode: 0 };
        string lastLine = BatchQueue.LastLine(last);
        bool isUsable = succeeded || last.End == ProcessEnd.TimedOut || system.IsTransient(last.ErrorTail);
        return new PluginReport(isUsable, version, succeeded ? [] : [$"{system.Title} is not responding: {lastLine}"])
        {
            Offers = offers,
        };
    }

    private async ValueTask<PluginOutcome> RunElementsAsync(
        ActivityContext context, BatchJobRequest order, CancellationToken cancellationToken)
    {
        await CancelEarlierJobsAsync(context, cancellationToken);
        using ElementJournal journal = _earlier!.Open(context, order.Elements);
        int[] open = [.. journal.Open];
        await using SubmittedArrays parts = new(system, Queue, context, journal, open.Length, cancellationToken);
        bool isSubmitted = false;
        try
        {
            if (await SubmitPartsAsync(context, order, open, parts, cancellationToken) is { } refusal)
            {
                // The attempt has already failed, so its other elements are useless.
                await CancelAsync(context, parts);
                return Refused(refusal);
            }

            isSubmitted = true;
            return _earlier.Close(context, await FinishAsync(context, parts));
        }
        catch (Exception failure) when (failure is OperationCanceledException
            ? parts.Jobs.Count == 0 || !context.TryLeaveRunning() : !isSubmitted)
        {
            await CancelAsync(context, parts);
            if (failure is OperationCanceledException)
            {
                throw parts.Stopped();
            }

            throw;
        }
    }

    private async ValueTask<PluginOutcome> FinishAsync(ActivityContext context, SubmittedArrays parts)
    {
        PluginOutcome outcome = await parts.WaitAsync();
        if (parts.IsAtLimit)
        {
            await CancelAsync(context, parts);
        }

        return outcome;
    }

    // Submits the elements in arrays as large as the site accepts. Returns the reason for a permanent rejection, or
    // null.
    private async ValueTask<string?> SubmitPartsAsync(
        ActivityContext context, BatchJobRequest order, int[] open, SubmittedArrays parts,
        CancellationToken cancellationToken)
    {
        ArraySizer sizer = new(system.MaxElements);
        for (int next = 0; next < open.Length;)
        {
            // The batch system throttles each array by itself, so two at a time would exceed at-once.
            if (order.AtOnce > 0 && order.AtOnce < open.Length)
            {
                await parts.WaitAsync();
            }

            if (parts.IsAtLimit)
            {
                break;
            }

            int[] some = open[next..Math.Min(open.Length, next + sizer.Size)];
            JobScript script = ScriptOf(context, parts.Jobs.Count, order);
            script.Write(
                NameOf(context),
                context,
                [.. some.Select(one => order.Command(order.ArgumentsOf(one, context.Arguments), context.Enclosure))],
                some,
                system.ElementIndex);
            bool hasShrunk = false;
            (string? id, string refusal) = await SubmitAsync(
                context,
                script,
                SpecOf(context, script, order)
                    with
                { Elements = some.Length, AtOnce = order.AtOnce, Part = parts.Jobs.Count },
                [.. parts.Jobs.Select(job => job.Id)],
                error => hasShrunk = sizer.TryShrink(some.Length, system.LimitIn(error), parts.HasQueued),
                cancellationToken);
            if (id is not null)
            {
                sizer.OnAccepted(some.Length);
                parts.Add(script, id);
                next += some.Length;
            }
            else if (!hasShrunk)
            {
                return refusal;
            }
        }

        return null;
    }

    // The name is stored before submission and the id after, so the job can be found if the agent crashes in between.
    private async ValueTask<(string? Id, string Refusal)> SubmitAsync(
        ActivityContext context,
        JobScript script,
        JobSpec job,
        string[] earlier,
        Func<string, bool> tryShrink,
        CancellationToken cancellationToken)
    {
        await context.RememberAsync(string.Join(' ', [job.Name, .. earlier]), cancellationToken);
        try
        {
            ControllerWait wait = Queue.WaitOf(context);
            void OnRefused(string why, bool isUserLimit)
            {
                Pilots.Refused[job.Name] = why;
                wait.OnRefused(why, isUserLimit);
            }

            (string? id, string refusal) =
                await Queue.SubmitAsync(job, earlier, OnRefused, wait.OnSilent, tryShrink, cancellationToken);
            if (id is not null)
            {
                await TryRememberAsync(context, string.Join(' ', [job.Name, .. earlier, id]));
            }

            return (id, refusal);
        }
        catch
        {
            script.Close();
            await CancelAsync(job.Name, [], earlier);
            throw;
        }
        finally
        {
            Pilots.Refused.TryRemove(job.Name, out _);
        }
    }

    private static async ValueTask TryRememberAsync(ActivityContext context, string handle)
    {
        try
        {
            await context.RememberAsync(handle, CancellationToken.None);
        }
        catch (Exception full) when (full is SwarmException or IOException)
        {
            // The job is running, and can still be found by its name.
        }
    }

    private async ValueTask<PluginOutcome?> FollowAsync(
        ActivityContext context, JobScript script, string id, CancellationToken cancellationToken)
    {
        PluginOutcome? end = null;
        try
        {
            JobMonitor monitor = new(system, Queue, context, script, id, new JobSuspensions(Queue, context));
            return end = await monitor.RunAsync(cancellationToken);
        }
        finally
        {
            // The job was canceled, is lost, or can never start. Cancel what remains, unless a later attempt will
            // reattach.
            if (end is null ? !context.TryLeaveRunning() : end.Code == ErrorCode.PluginRefused)
            {
                script.Close();

                // A lost job may have a duplicate, submitted when a response came late.
                if (cancellationToken.IsCancellationRequested
                    ? await Queue.CancelAsync([id], s_cancelTimeout) : await CancelAsync(NameOf(context), [id]))
                {
                    await context.RememberAsync("", CancellationToken.None);
                }
            }
            else if (end is { IsDone: false })
            {
                // Nothing remains to cancel before the next attempt.
                await context.RememberAsync("", CancellationToken.None);
            }
        }
    }

    private async ValueTask CancelAsync(ActivityContext context, SubmittedArrays parts)
    {
        Array.ForEach([.. parts.Jobs], job => job.Script.Close());
        await CancelAsync(context, [.. parts.Jobs.Select(job => job.Id)]);
        parts.OnCanceled();
    }

    private async ValueTask CancelAsync(ActivityContext context, string[] ids)
    {
        if (ids.Length == 0 || await Queue.CancelAsync(ids, s_cancelTimeout))
        {
            await context.RememberAsync("", CancellationToken.None);
        }
    }

    // A crashed agent may have left a job of an earlier attempt that it can no longer cancel. A user-chosen campaign id
    // may also exist in another swarm, so such jobs are left alone.
    private async ValueTask CancelEarlierJobsAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        if (context.Attempt == Attempt.First || context.Id.Campaign.Text.Length < GeneratedIdLength)
        {
            return;
        }

        JobListing listing = await Queue.WaitForListingAsync(Queue.WaitOf(context).OnSilent, cancellationToken);
        IReadOnlyList<string> earlier =
            listing.Named(name => name.StartsWith(PrefixOf(context.Id), StringComparison.Ordinal));
        if (earlier.Count > 0)
        {
            await Queue.CancelAsync(earlier, s_cancelTimeout);
        }
    }

    // Returns whether the batch system confirms that no job of this name is left.
    private async ValueTask<bool> CancelAsync(string name, string[] ids, string[]? spared = null)
    {
        bool isKnown = true;
        using CancellationTokenSource limit = new(s_cancelTimeout);
        try
        {
            ids = [.. ids.Union(await Queue.FindAsync(name, limit.Token)).Except(spared ?? [])];
        }
        catch (OperationCanceledException)
        {
            // The batch system is not responding. A job that has not started will find its markers missing and exit.
            isKnown = false;
        }

        return (ids.Length == 0 || await Queue.CancelAsync(ids, s_cancelTimeout)) && isKnown;
    }
}
