using Swarm.Core;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Runtime;

/// <summary>Read access to the core from other threads.</summary>
internal interface ICoreReader
{
    /// <summary>Whether the event loop has started. Queries wait until it has.</summary>
    bool IsRunning { get; }

    /// <summary>The current time on the core's clock, which starts with the event loop.</summary>
    Instant Now { get; }

    /// <summary>
    /// Runs a query on the event loop between two steps. The query must not change the core. If it needs an archived
    /// campaign, that is opened and the query runs again.
    /// </summary>
    Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken);

    /// <summary>
    /// Waits until a condition holds. The event loop evaluates it after each batch of inputs, so it must be cheap.
    /// </summary>
    /// <returns>False if the limit has passed first.</returns>
    /// <exception cref="System.Threading.Channels.ChannelClosedException">The event loop has ended.</exception>
    Task<bool> WaitAsync(Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken);
}
