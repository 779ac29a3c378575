using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Stages;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>The lifecycle of a started attempt: running, canceled or ended.</summary>
internal sealed class RunState : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenSource? _preemption;
    private readonly Lock _gate = new();
    private bool _canceled;
    private bool _ended;

    internal RunState(RunOrder order, AttemptServices services, CancellationToken stopping)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Token = _source.Token;
        _preemption = order.Spec.CanContinueElsewhere ? CancellationTokenSource.CreateLinkedTokenSource(Token) : null;
        Interruption = _preemption?.Token ?? Token;
        Scope = new AttemptScope(order, services, Token);
    }

    internal AttemptScope Scope { get; }

    /// <summary>Its hold on a worker; null if it has none, or if that has left.</summary>
    internal IWorkerLease? Lease { get; init; }

    /// <summary>Null unless it is the process of a service.</summary>
    internal RunningService? Service { get; set; }

    /// <summary>What its pipeline has returned; null until then.</summary>
    internal AttemptResult? Result { get; set; }

    /// <summary>The results that were found to be lost with its inputs, or null.</summary>
    internal IReadOnlyList<LostOutput>? Lost { get; set; }

    /// <summary>Cancels the attempt.</summary>
    internal CancellationToken Token { get; }

    /// <summary>Stops staging and the program, on cancellation or preemption.</summary>
    internal CancellationToken Interruption { get; }

    /// <summary>Whether it was canceled, in which case no outcome is reported.</summary>
    internal bool IsCanceled => Volatile.Read(ref _canceled);

    /// <summary>Whether its programs are on a worker or in a batch job, where a later process can find them.</summary>
    internal bool RunsElsewhere => !Scope.Recorder.HasEnded && ((Lease is not null && Scope.Recorder.HasBegun)
        || (Scope.Workspace.IsCreated && SavedJobHandle.IsIn(Scope.Workspace.Root)));

    /// <summary>Whether it needs no program on this host any more.</summary>
    internal bool OutlastsHost => RunsElsewhere || Scope.Recorder.HasEnded;

    /// <summary>Completes when it has ended and any detached job is registered.</summary>
    internal TaskCompletionSource Settled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <inheritdoc/>
    public void Dispose()
    {
        _preemption?.Dispose();
        _source.Dispose();
    }

    internal bool IsPartOf(LeftWork left) => left switch
    {
        LeftWork.OutlastingHost => OutlastsHost,
        LeftWork.IrreplaceableResults => Scope.Spec.StartsOnce && Scope.Recorder.HasEnded,
        _ => false,
    };

    /// <summary>Interrupts its program, unless it has ended meanwhile.</summary>
    internal Task PreemptAsync()
    {
        lock (_gate)
        {
            return _ended || _preemption is null ? Task.CompletedTask : _preemption.CancelAsync();
        }
    }

    /// <summary>Marks it as canceled; false if it has already ended.</summary>
    internal bool TryCancel()
    {
        lock (_gate)
        {
            _canceled = true;
            return !_ended;
        }
    }

    /// <summary>Marks it as ended; false if it was canceled.</summary>
    internal bool TryEnd()
    {
        lock (_gate)
        {
            _ended = true;
            Dispose();
            return !_canceled;
        }
    }

    /// <summary>Cancels its token, unless it has already ended.</summary>
    internal Task CancelAsync()
    {
        lock (_gate)
        {
            // Asynchronously, so that no callback of the attempt runs under the lock.
            return _ended ? Task.CompletedTask : _source.CancelAsync();
        }
    }
}
