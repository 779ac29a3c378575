using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Starts programs on Linux, each in its own session and process group, and waits for them.</summary>
internal sealed partial class ProcessRunner(ExecutionOptions options, PidRegistry records, TimeProvider time)
    : IProcessRunner, IDisposable
{
    private const int TailSizeBytes = 64 * 1024;
    private const int MaxPolls = 100;
    private const int MaxPause = 10;
    private const int MaxFastPolls = 10;
    private const int MaxSpareDescriptor = 512;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_fastPollInterval = TimeSpan.FromMilliseconds(1);

    // Longer limits exceed the timer range and are treated as infinite.
    private static readonly TimeSpan s_maxTimeLimit = TimeSpan.FromDays(49);

    private readonly ChildWatcher _watcher = new();
    private readonly Spawner _spawner = new();
    private WarmHosts? _hosts;

    internal ExecutionOptions Options => options;

    internal TimeProvider Time => time;

    /// <summary>Enforces resource limits.</summary>
    internal ProgramLimits Limits { get; } = new(options, time);

    /// <summary>The agent's GPUs.</summary>
    internal GpuPool Gpus { get; init; } = GpuPool.OfHost(0);

    /// <summary>How long an attempt waits for the witness after a program's end; null for not at all.</summary>
    internal SignalSkew? Skew { get; init; }

    /// <summary>Passes a batch system's warnings on to the programs; null if they get none.</summary>
    internal WarningRelay? Warnings { get; init; }

    /// <summary>Whether callers never block, so that they may continue on the thread that watches programs.</summary>
    internal bool ContinuesInline { get; init; }

    internal SignalWitness Witness { get; } = new();

    internal WarmHosts Hosts => LazyInitializer.EnsureInitialized(ref _hosts, () => new WarmHosts(this));

    /// <inheritdoc/>
    public void Dispose()
    {
        _hosts?.Dispose();
        Witness.Dispose();
        Limits.Dispose();
        _watcher.Dispose();
        _spawner.Dispose();
    }

    /// <inheritdoc/>
    public ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken) =>
        RunAsync(process, Confinement.None, cancellationToken);

    /// <summary>Runs a program to completion within resource limits.</summary>
    internal ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, Confinement confinement, CancellationToken cancellationToken) =>
        RunAsync(process, confinement, null, cancellationToken);

    /// <summary>The same, waiting also for the <paramref name="writers"/> that it leaves behind.</summary>
    internal ValueTask<ProcessResult> RunAsync(
        ProcessSpec process,
        Confinement confinement,
        BackgroundWriters? writers,
        CancellationToken cancellationToken) => process.Conmon is { } conmon
            ? RunContainerAsync(process, conmon, confinement, cancellationToken)
            : RunProcessAsync(process, confinement, writers, cancellationToken);

    /// <summary>Runs a program that reads requests from a descriptor, and hands it over once it has started.</summary>
    internal ValueTask<ProcessResult> RunServerAsync(
        ProcessSpec process, int input, Action<ChildProcess> onStarted, CancellationToken cancellationToken) =>
        RunProcessAsync(process, Limits.Take(0, []), null, cancellationToken, (input, onStarted));

    /// <summary>The reader of a pipe, which fills a log and a tail.</summary>
    internal OutputPipe PipeTo(string? log, int descriptor) => new(descriptor, log, options.MaxLogBytes, TailSizeBytes);

    /// <summary>The timeout of a timer for a program's time limit.</summary>
    internal static TimeSpan WaitFor(TimeSpan? limit) =>
        limit is { } some && some < s_maxTimeLimit ? some : Timeout.InfiniteTimeSpan;

    private async ValueTask<ProcessResult> RunProcessAsync(
        ProcessSpec process,
        Confinement confinement,
        BackgroundWriters? writers,
        CancellationToken cancellationToken,
        (int Input, Action<ChildProcess> OnStarted)? server = null)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (ProgramFinder.Find(process) is not { } path)
        {
            return NotStarted(ProgramFinder.NotFound(process));
        }

        using ProgramStreams streams = new(process) { Input = server?.Input };
        streams.Open();
        int slot = records.Reserve();
        long before = StartClock.Now();
        ChildProcess? child = null;
        try
        {
            (child, int refused) = await StartWithRetryAsync(
                path, process, streams, confinement, KeepsGroup(writers, confinement), cancellationToken);
            if (child is null)
            {
                return NotStarted(ProgramFinder.Explain(refused, path, process));
            }

            await RecordAsync(slot, child, before);
            Warnings?.Add(child.Pid);
            server?.OnStarted(child);
            (ProgramUsage? beforeStop, string? unfinished) = await WaitWithTimeoutAsync(
                child, writers, process, confinement, cancellationToken);
            ProgramExit exit = await child.Ended;
            bool wasWarned = Warnings?.Remove(child.Pid) == true && server is null;
            await WaitForGroupExitAsync(child.Pid);
            ProcessResult result = Result(exit, beforeStop, child, confinement);
            if (beforeStop is not null && cancellationToken.IsCancellationRequested)
            {
                throw new ProgramStoppedException(result.Usage, cancellationToken);
            }

            if (wasWarned && result is { End: ProcessEnd.Signaled } or { End: ProcessEnd.Exited, ExitCode: not 0 })
            {
                throw new SwarmException(ErrorCode.JobLost, "its program ended after a warning signal")
                {
                    Facts = StatusFacts.Of(StatusCause.WallTimeEnded),
                };
            }

            result = streams.Complete(wasWarned ? result with { WasWarned = true } : result, cancellationToken);
            return unfinished is not null && result is { End: ProcessEnd.Exited, ExitCode: 0 }
                ? result with { FailureMatch = unfinished } : result;
        }
        finally
        {
            Warnings?.Remove(child?.Pid ?? 0);
            Limits.Watch.Remove(child?.Pid ?? 0);
            records.Free(slot);
        }
    }

    // Processes that outlive the leader may be writing an output or a checkpoint.
    private static bool KeepsGroup(BackgroundWriters? writers, Confinement confinement) =>
        writers is not null || confinement.Grace is not null;

    private static ProcessResult NotStarted((StatusCause Cause, string Text) why) =>
        new(ProcessEnd.NotStarted, 0, "", why.Text) { Cause = why.Cause };

    private ProcessResult Result(
        ProgramExit exit, ProgramUsage? beforeStop, ChildProcess child, Confinement confinement)
    {
        (long seenBytes, bool wasKilled) = Limits.Watch.SampleOf(child.Pid);
        ProcessEnd end = beforeStop is not null ? ProcessEnd.TimedOut
            : wasKilled || confinement.HasNewOomKills() ? ProcessEnd.OutOfMemory
            : exit.Signal == 0 ? ProcessEnd.Exited
            : ProcessEnd.Signaled;
        ProgramUsage usage =
            exit.Usage.AtLeast(beforeStop ?? ProgramUsage.None).AtLeast(Limits.Watch.UsageOf(child.Pid));

        // A cgroup can kill a program between two samples, which then miss that it has reached its limit.
        seenBytes = end != ProcessEnd.OutOfMemory
            ? seenBytes : Math.Max(seenBytes, Math.Min(usage.PeakMemoryBytes, confinement.MemoryBytes));
        return new ProcessResult(end, exit.Signal == 0 ? exit.Code : exit.Signal, child.OutputTail, child.ErrorTail)
        {
            Usage = usage with { PeakMemoryBytes = MemoryMonitor.PeakOf(usage.PeakMemoryBytes, seenBytes) },
            IsOutputCut = child.IsOutputCut,
        };
    }

    // Retries on ETXTBSY. Between fork and exec, another child holds copies of the agent's descriptors, including one
    // to a file just written, which cannot be executed until then.
    private async ValueTask<(ChildProcess? Child, int Refused)> StartWithRetryAsync(
        string path,
        ProcessSpec process,
        ProgramStreams streams,
        Confinement confinement,
        bool keepsGroup,
        CancellationToken cancellationToken)
    {
        ChildProcess? child = Start(path, process, streams, confinement, keepsGroup, out int refused);
        for (int poll = 0; refused == Libc.TextBusy && poll < MaxPolls; poll++)
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
            child = Start(path, process, streams, confinement, keepsGroup, out refused);
        }

        return (child, refused);
    }

    // Returns null if the spawn fails. The descriptors opened for it are closed on every path.
    private ChildProcess? Start(
        string path,
        ProcessSpec process,
        ProgramStreams streams,
        Confinement confinement,
        bool keepsGroup,
        out int refused)
    {
        Stack<int> opened = new();
        try
        {
            (OutputPipe output, int outputEnd) = Open(process.OutputPath, streams.OutputLines, process, opened);
            (OutputPipe error, int errorEnd) = Open(process.ErrorPath, streams.ErrorLines, process, opened);
            int pid = 0;
            (int toOutput, int toError) = (EndOf(streams.Output, outputEnd), EndOf(streams.Error, errorEnd));
            refused = confinement.Start(
                group => _spawner.Start(path, process, new(toOutput, toError, group, streams.Input), out pid));
            if (refused != 0)
            {
                return null;
            }

            confinement.ApplyProcessLimits(pid);

            // Searching a file or removing a container takes long.
            bool isInline = ContinuesInline && process is { OutputFile: null, ErrorFile: null, Conmon: null };
            ChildProcess child = ChildProcess.Adopt(pid, output, error, _watcher, isInline);

            // While the pipes stay open here, an exit wakes the watcher once and not three times.
            int[] ends = [outputEnd, errorEnd];
            bool keepsEnds = errorEnd < MaxSpareDescriptor;
            opened = keepsEnds ? new() : new(ends);
            child.Watch(keepsGroup, keepsEnds ? ends : []);
            Limits.Watch.Add(child, confinement);
            return child;
        }
        finally
        {
            while (opened.TryPop(out int descriptor))
            {
                _ = Libc.Close(descriptor);
            }
        }
    }

    private static int EndOf(SafeFileHandle? file, int pipe) => file is null ? pipe : (int)file.DangerousGetHandle();

    private (OutputPipe Pipe, int WriteEnd) Open(
        string? path, LineMatcher? lines, ProcessSpec process, Stack<int> opened)
    {
        (int read, int write) = Libc.OpenPipe();
        opened.Push(read);
        opened.Push(write);
        StreamMask? mask = process.Masked.Count == 0 ? null : new StreamMask(process.Masked);
        return (new OutputPipe(read, path, options.MaxLogBytes, TailSizeBytes) { Lines = lines, Mask = mask }, write);
    }

    // Kill a program that cannot be recorded, because a restarted agent would not find it.
    private async Task RecordAsync(int slot, ChildProcess child, long before)
    {
        try
        {
            records.Set(slot, child.Pid, before);
        }
        catch (IOException)
        {
            child.Kill();
            await child.Ended;
            throw;
        }
    }

    // BeforeStop is null unless the time limit or a cancellation has ended the program.
    private async Task<(ProgramUsage? BeforeStop, string? Unfinished)> WaitWithTimeoutAsync(
        ChildProcess child,
        BackgroundWriters? writers,
        ProcessSpec process,
        Confinement confinement,
        CancellationToken cancellationToken)
    {
        TimeSpan? limit = process.TimeLimit;
        (TimeSpan wait, TimeSpan grace) = (WaitFor(limit), confinement.Grace ?? options.KillGrace);
        InterruptedWrites writes = new(confinement.CheckpointWorkspace);
        int? signals = confinement.Grace is null || Skew is null ? null : Witness.Count(seesPending: false);
        try
        {
            if (!KeepsGroup(writers, confinement))
            {
                await child.Ended.WaitAsync(wait, time, cancellationToken);
                return (null, null);
            }

            long start = time.GetTimestamp();
            await child.LeaderExited.WaitAsync(wait, time, cancellationToken);
            if (confinement.Grace is not null
                && new ProgramExit(ProcessTable.WaitStatusOf(child.Pid), ProgramUsage.None) is var leader
                && JobSignals.HasEnded(leader.Signal == 0 ? null : leader.Signal, leader.Code))
            {
                // The signal has probably reached the others too, and did not come from this process.
                await WaitOutAsync(child, new OtherGroups(child.Pid, process), grace, writes);
                return (null, null);
            }

            string? unfinished = writers is null
                ? null : await writers.WaitAsync(child.Pid, time.GetElapsedTime(start), limit, cancellationToken);
            child.Kill();
            return (null, unfinished);
        }
        catch (Exception interruption) when (interruption is TimeoutException or OperationCanceledException)
        {
            ProgramUsage usage = child.Ended.IsCompleted ? ProgramUsage.None : TreeUsage.Of(child.Pid);

            // If a sender signals all processes, a second SIGTERM would interrupt the saving of the checkpoint.
            await Task.Delay(signals is null ? TimeSpan.Zero : Skew!.Usual, time, CancellationToken.None);
            bool hasSignal = signals is not null && Witness.Count() != signals;
            OtherGroups others = new(child.Pid, process);
            int[] groups = hasSignal ? [] : others.Find();
            writes.Terminate(
                signal =>
                {
                    Array.ForEach(groups, group => Libc.SignalGroup(group, signal));
                    child.Signal(signal);
                },
                () =>
                {
                    Array.ForEach(groups, group => Libc.SignalGroup(group, Libc.SignalTerminate));
                    child.Terminate(hasSignal);
                });
            await WaitOutAsync(child, others, grace, writes);
            return (usage, null);
        }
    }

    // A shell usually exits on a signal at once while its children handle it, so the grace period covers all.
    private async Task WaitOutAsync(ChildProcess child, OtherGroups others, TimeSpan wait, InterruptedWrites writes)
    {
        using CancellationTokenSource grace = new(wait, time);
        try
        {
            await child.LeaderExited.WaitAsync(grace.Token);
            for (int poll = 1; HasLiveMember() || others.Exist; poll++)
            {
                await Task.Delay(s_pollInterval * Math.Min(poll, MaxPause), time, grace.Token);
            }
        }
        catch (OperationCanceledException)
        {
            writes.BeforeKill();
            Array.ForEach(others.Find(), group => Libc.SignalGroup(group, Libc.SignalKill));
        }

        child.Kill();
        writes.Record((await child.Ended).Code);

        bool HasLiveMember() => !child.Ended.IsCompleted && ProcessTable.HasLiveMember(child.Pid);
    }

    // The group was killed when its leader exited, but members may take a moment to disappear. Usually there are none.
    private async Task WaitForGroupExitAsync(int group)
    {
        for (int fastPoll = 0; fastPoll < MaxFastPolls; fastPoll++)
        {
            if (!Libc.SignalGroup(group, 0))
            {
                return;
            }

            // A sandbox's init process lingers while the kernel unmounts. It is this agent's child by then, and reaping
            // it is faster than scanning all processes.
            if (Libc.WaitPid(-group, out _, Libc.DoNotWait) <= 0)
            {
                await Task.Delay(s_fastPollInterval, time, CancellationToken.None);
            }
        }

        for (int poll = 0; poll < MaxPolls && ProcessTable.HasLiveMember(group); poll++)
        {
            await Task.Delay(s_pollInterval, time, CancellationToken.None);
        }
    }
}
