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
    private readonly long _since = time.GetTimestamp();
    private long _changedAt = time.GetTimestamp();

    internal AgentInput.WorkerJoined Joined => joined;

    internal string Name => joined.Name;

    internal WorkerShape Shape => joined.Shape;

    /// <summary>Its PATH.</summary>
    internal string Path { get; init; } = "";

    internal WorkerGrant Grant => grant;

    internal MessagePipe<FromWorker, ToWorker> Pipe => pipe;

    internal CancellationToken Closed => closed;

    /// <summary>Ends the session, with the reason why the worker should exit, or null if it may come back.</summary>
    internal TaskCompletionSource<string?> Ending { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Why it gets no more work; null while it does.</summary>
    internal string? Retirement { get; set; }

    internal int Attempts { get; private set; }

    internal int BusyMilliCores { get; private set; }

    internal bool IsIdleTooLong => Attempts == 0 && time.GetElapsedTime(_changedAt) >= idle;

    internal long RemainingMicros => joined.RemainingMicros == 0
        ? 0 : Math.Max(1, joined.RemainingMicros - (long)time.GetElapsedTime(_since).TotalMicroseconds);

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
