using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Workers.Transport;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>A connected worker, as its agent sees it.</summary>
/// <param name="idle">How long it may have no attempt.</param>
/// <param name="closed">Canceled when its connection ends.</param>
internal sealed class WorkerSession(
    AgentInput.WorkerJoined joined,
    WorkerGrant grant,
    TimeSpan idle,
    MessagePipe<FromWorker, ToWorker> pipe,
    TimeProvider time,
    CancellationToken closed)
{
    private readonly Lock _gate = new();
    private readonly TaskSet _posts = new();
    private readonly long _since = time.GetTimestamp();
    private long _changedAt = time.GetTimestamp();
    private long _suspendedMicros;

    internal AgentInput.WorkerJoined Joined => joined;

    internal string Name => joined.Name;

    internal WorkerShape Shape => joined.Shape;

    internal required Hello Hello { get; init; }

    internal required Ready Ready { get; init; }

    /// <summary>The calls that it has been asked for, by ticket. All workers share the table.</summary>
    internal required ConcurrentDictionary<string, IWorkerCall> Calls { get; init; }

    /// <summary>Whether the greeting is over, so that it takes other messages.</summary>
    internal bool IsGreeted { get; set; }

    /// <summary>Whether it has dialled again while this connection seemed open.</summary>
    internal bool IsReplaced { get; set; }

    /// <summary>Why it exits, so that it will not come back; null if it may.</summary>
    internal string? ExitReason { get; set; }

    internal DateTimeOffset HeardAt { get; set; } = time.GetUtcNow();

    internal WorkerGrant Grant => grant;

    internal MessagePipe<FromWorker, ToWorker> Pipe => pipe;

    internal CancellationToken Closed => closed;

    /// <summary>Ends the session, with the reason why the worker should exit, or null if it may come back.</summary>
    internal TaskCompletionSource<string?> Ending { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Why it gets no more work; null while it does.</summary>
    internal string? Retirement { get; set; }

    /// <summary>The facts of its own reason for leaving, which are those of the loss of its attempts.</summary>
    internal StatusFacts Departure { get; set; } = StatusFacts.None;

    internal int Attempts { get; private set; }

    internal int BusyMilliCores { get; private set; }

    internal bool IsIdleTooLong => IsIdleFor(idle);

    /// <summary>How long its job has been suspended since the worker started.</summary>
    internal long SuspendedMicros => Math.Max(_suspendedMicros, SuspendedBeforeMicros);

    internal long RemainingMicros => joined.RemainingMicros == 0 ? 0 : Math.Max(
        1,
        joined.RemainingMicros + SuspendedMicros - SuspendedBeforeMicros
            - (long)time.GetElapsedTime(_since).TotalMicroseconds);

    private long SuspendedBeforeMicros => Math.Clamp(Ready.SuspendedMicros, 0, LinkCodec.MaxMicros);

    internal bool IsIdleFor(TimeSpan span) => Attempts == 0 && time.GetElapsedTime(_changedAt) >= span;

    internal void OnSuspended(long totalMicros)
    {
        lock (_gate)
        {
            _suspendedMicros = Math.Clamp(totalMicros, _suspendedMicros, LinkCodec.MaxMicros);
        }
    }

    /// <summary>Sends a message after those before it, without waiting for a slow connection.</summary>
    internal void Post(ToWorker message)
    {
        if (pipe.TrySendAsync(message) is { IsCompleted: false } sending)
        {
            _posts.Start(() => sending);
        }
    }

    internal Task WhenPostedAsync() => _posts.WhenAllAsync();

    /// <summary>Tells it to exit, whatever it runs.</summary>
    internal void Dismiss(string why) => Ending.TrySetResult(ExitReason = why);

    /// <summary>Counts an attempt that begins (1) or ends (-1).</summary>
    internal void Count(int change, int milliCores)
    {
        lock (_gate)
        {
            _changedAt = time.GetTimestamp();
            Attempts += change;
            BusyMilliCores += change * milliCores;
        }
    }
}
