using System.Collections.Concurrent;
using System.Threading.Channels;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Runtime;

/// <summary>Holds queries and waits until the event loop completes them. Callers wait while it is full.</summary>
internal sealed class CoreQueryQueue(AgentMailbox mailbox, Lazy<IArchiveOpener> archive, TimeProvider time)
    : ICoreReader
{
    private const int Capacity = 1024;

    private readonly Channel<Action<AgentCore>> _pending = Channel.CreateBounded<Action<AgentCore>>(Capacity);

    // One item for each open wait.
    private readonly Channel<bool> _slots = Channel.CreateBounded<bool>(Capacity);
    private readonly ConcurrentDictionary<TaskCompletionSource, Func<AgentCore, bool>> _waits = new();
    private long _startedAt;
    private volatile bool _isRunning;

    /// <inheritdoc/>
    public bool IsRunning => _isRunning;

    /// <inheritdoc/>
    public Instant Now => new(_isRunning ? (long)time.GetElapsedTime(_startedAt).TotalMicroseconds : 0);

    /// <inheritdoc/>
    public async Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await RunAsync(query, cancellationToken);
            }
            catch (CampaignArchivedException archived)
            {
                await archive.Value.OpenAsync(archived.Header, cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public async Task<bool> WaitAsync(
        Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(limit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        TaskCompletionSource met = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await _slots.Writer.WriteAsync(true, either.Token);
            _waits[met] = condition;

            // This fails once the loop has ended, so no wait begins after Close.
            await mailbox.PostAsync(AgentInput.Idle.Instance, either.Token);
            await met.Task.WaitAsync(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            if (_waits.TryRemove(met, out _))
            {
                _slots.Reader.TryRead(out _);
            }
        }
    }

    /// <summary>Starts the core's clock. Only the event loop calls this.</summary>
    internal void Start()
    {
        _startedAt = time.GetTimestamp();
        _isRunning = true;
    }

    /// <summary>Runs the queries, and ends the waits whose condition holds. Only the event loop calls this.</summary>
    internal void RunPending(AgentCore core)
    {
        while (_pending.Reader.TryRead(out Action<AgentCore>? query))
        {
            query(core);
        }

        if (_slots.Reader.Count == 0)
        {
            return;
        }

        foreach ((TaskCompletionSource met, Func<AgentCore, bool> condition) in _waits)
        {
            try
            {
                if (!met.Task.IsCompleted && condition(core))
                {
                    met.SetResult();
                }
            }
            catch (Exception failure) when (failure is not InvariantViolationException)
            {
                // A condition changes nothing, so only its caller fails.
                met.SetException(failure);
            }
        }
    }

    /// <summary>Fails the open waits. Called when the mailbox is closed and the event loop has ended.</summary>
    internal void Close()
    {
        foreach (TaskCompletionSource met in _waits.Keys)
        {
            met.TrySetException(new ChannelClosedException());
        }
    }

    private async Task<T> RunAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _pending.Writer.WriteAsync(
            core =>
            {
                try
                {
                    result.SetResult(query(core, Now));
                }
                catch (Exception failure) when (failure is not InvariantViolationException)
                {
                    // A query changes nothing, so only its caller fails.
                    result.SetException(failure);
                }
            },
            cancellationToken);
        await mailbox.PostAsync(AgentInput.Idle.Instance, cancellationToken);
        return await result.Task.WaitAsync(cancellationToken);
    }
}
