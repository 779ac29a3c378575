using System.Threading.Channels;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Runtime;

/// <summary>Holds queries until the event loop runs them. Callers wait while it is full.</summary>
internal sealed class CoreQueryQueue(AgentMailbox mailbox, Lazy<IArchiveOpener> archive, TimeProvider time)
    : ICoreReader
{
    private const int Capacity = 1024;

    private readonly Channel<Action<AgentCore>> _pending = Channel.CreateBounded<Action<AgentCore>>(Capacity);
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

    /// <summary>Starts the core's clock. Only the event loop calls this.</summary>
    internal void Start()
    {
        _startedAt = time.GetTimestamp();
        _isRunning = true;
    }

    /// <summary>Runs the waiting queries. Only the event loop calls this.</summary>
    internal void RunPending(AgentCore core)
    {
        while (_pending.Reader.TryRead(out Action<AgentCore>? query))
        {
            query(core);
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
