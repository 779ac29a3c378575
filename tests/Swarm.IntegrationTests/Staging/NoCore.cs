using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Primitives;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The reader of an agent whose event loop never starts.</summary>
internal sealed class NoCore : ICoreReader
{
    public bool IsRunning => false;

    public Instant Now => default;

    public Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<bool> WaitAsync(Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
