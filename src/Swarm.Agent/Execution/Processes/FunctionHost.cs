using System.Text;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// A process that runs one call after the other. It answers a successful call, and exits after any other, so a failure
/// is reported exactly like that of a program. The answer is 0, or 1 with the length and the bytes of the value.
/// </summary>
internal sealed class FunctionHost : IDisposable
{
    private readonly ProcessRunner _runner;
    private readonly UnixSocket _socket;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<ChildProcess> _started = NewSignal<ChildProcess>();
    private readonly Task<ProcessResult> _ended;
    private volatile TaskCompletionSource<byte[]?> _answer = NewSignal<byte[]?>();
    private ChildProcess? _child;
    private ProgramUsage _used = ProgramUsage.None;

    /// <summary>Starts a host.</summary>
    internal FunctionHost(ProcessRunner runner, ProcessSpec host)
    {
        _runner = runner;
        (_socket, UnixSocket input) = UnixSocket.Pair();
        _ended = RunAsync(host, input);
        new Thread(ReadAnswers) { IsBackground = true, Name = "function host" }.Start();
    }

    internal bool IsAlive => !_ended.IsCompleted;

    /// <summary>Whether its last call left more than <see cref="FunctionCalls.SmallHostBytes"/> in it.</summary>
    internal bool IsLarge { get; private set; }

    /// <summary>Kills it.</summary>
    public void Dispose()
    {
        _child?.Signal(Libc.SignalKill);
        _socket.Shut();
        _socket.Dispose();
        _stop.Dispose();
    }

    /// <summary>The message that gives a host the folder and the variables of a call.</summary>
    internal static byte[] RequestOf(string folder, IEnumerable<KeyValuePair<string, string>> variables)
    {
        byte[] text = Encoding.UTF8.GetBytes(
            string.Join('\0', variables.Select(one => $"{one.Key}={one.Value}").Prepend(folder)));
        return [.. BitConverter.GetBytes(text.Length), .. text];
    }

    /// <summary>Runs a call with the logs and the time limit of its program.</summary>
    internal async Task<ProcessResult> CallAsync(
        byte[] request,
        ProcessSpec call,
        Confinement confinement,
        BackgroundWriters? writers,
        CancellationToken cancellationToken)
    {
        if (await Task.WhenAny(_started.Task, _ended) != _started.Task)
        {
            return await _ended;
        }

        ChildProcess child = _child = await _started.Task;
        _runner.Limits.Watch.Move(child, confinement);
        Redirect(child, call.OutputPath, call.ErrorPath);
        Task<byte[]?> answer = (_answer = NewSignal<byte[]?>()).Task;
        long start = _runner.Time.GetTimestamp();
        _socket.Send(request);
        (bool hasOrphans, string? unfinished) = (false, null);
        try
        {
            await Task.WhenAny(answer, _ended)
                .WaitAsync(ProcessRunner.WaitFor(call.TimeLimit), _runner.Time, cancellationToken);
            hasOrphans = !OrphanReaper.LeftBy(child.Pid, call.WorkingDirectory).IsEmpty;
            unfinished = writers is null || !answer.IsCompleted ? null : await writers.WaitAsync(
                child.Pid, _runner.Time.GetElapsedTime(start), call.TimeLimit, cancellationToken);
        }
        catch (Exception interruption) when (interruption is TimeoutException or OperationCanceledException)
        {
            ProgramUsage usage = UsageOf(child, TreeUsage.Of(child.Pid));
            await _stop.CancelAsync();
            await ((Task)_ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return cancellationToken.IsCancellationRequested
                ? throw new ProgramStoppedException(usage, cancellationToken)
                : new ProcessResult(ProcessEnd.TimedOut, 0, child.OutputTail, child.ErrorTail) { Usage = usage };
        }

        if (!answer.IsCompleted)
        {
            ProcessResult exit = await _ended;
            return exit with { Usage = SinceLastCall(exit.Usage) };
        }

        (OutputPipe output, OutputPipe error) = Redirect(child, null, null);
        ProgramUsage used = UsageOf(child, TreeUsage.OfOne(child.Pid));
        _runner.Limits.Watch.Move(child, Confinement.None);
        if (hasOrphans || (used.PeakMemoryBytes > FunctionCalls.SmallHostBytes && !TryResetPeak(child)))
        {
            child.Signal(Libc.SignalKill);
            await _ended;
        }

        return new ProcessResult(ProcessEnd.Exited, 0, output.Tail, error.Tail)
        {
            Usage = used,
            IsOutputCut = output.IsFileCut,
            FailureMatch = unfinished,
            Answer = await answer,
        };
    }

    private static TaskCompletionSource<T> NewSignal<T>() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Otherwise later calls would report the peak of this one.
    private static bool TryResetPeak(ChildProcess child)
    {
        try
        {
            File.WriteAllText($"/proc/{child.Pid}/clear_refs", "5");
            return true;
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private async Task<ProcessResult> RunAsync(ProcessSpec host, UnixSocket input)
    {
        try
        {
            return await _runner.RunServerAsync(host, input.Descriptor, _started.SetResult, _stop.Token);
        }
        finally
        {
            input.Dispose();
            if (host.Environment.GetValueOrDefault(FunctionCalls.HostVariable) is { } folder)
            {
                FolderRemoval.Remove(folder);
            }
        }
    }

    private void ReadAnswers()
    {
        const int Head = 1 + sizeof(ushort);
        byte[] answer = new byte[Head + LoggedValues.MaxBytes];
        try
        {
            for (int length = 0; length < answer.Length && _socket.Receive(answer.AsSpan(length)) is > 0 and int more;)
            {
                length += more;
                if (answer[0] == 0 || (length >= Head && length == Head + BitConverter.ToUInt16(answer, 1)))
                {
                    _answer.TrySetResult(answer[0] == 0 ? null : answer[Head..length]);
                    length = 0;
                }
            }
        }
        catch (ObjectDisposedException)
        {
            // The host was disposed of between two reads.
        }
    }

    private (OutputPipe Output, OutputPipe Error) Redirect(ChildProcess child, string? output, string? error) =>
        child.Redirect(read => _runner.PipeTo(output, read), read => _runner.PipeTo(error, read));

    private ProgramUsage UsageOf(ChildProcess child, ProgramUsage total)
    {
        string status = ProcFile.Read($"/proc/{child.Pid}/status") ?? "";
        long held = UnreclaimableMemory.Field(status, "VmRSS") ?? 0;
        long peak = Math.Max(
            _runner.Limits.Watch.SampleOf(child.Pid).PeakBytes, UnreclaimableMemory.Field(status, "VmHWM") ?? held);
        IsLarge = held > FunctionCalls.SmallHostBytes;
        return SinceLastCall(total with { PeakMemoryBytes = peak });
    }

    private ProgramUsage SinceLastCall(ProgramUsage total)
    {
        (ProgramUsage before, _used) = (_used, total);
        return total with
        {
            CpuMicros = Math.Max(0, total.CpuMicros - before.CpuMicros),
            ReadBytes = Math.Max(0, total.ReadBytes - before.ReadBytes),
            WrittenBytes = Math.Max(0, total.WrittenBytes - before.WrittenBytes),
        };
    }
}
