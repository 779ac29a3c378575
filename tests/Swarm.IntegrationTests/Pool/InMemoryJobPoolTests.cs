using Swarm.Agent.Runtime;
using Swarm.Model;

namespace Swarm.IntegrationTests.Pool;

/// <summary>The event log contract, for the in-memory log.</summary>
public sealed class InMemoryJobPoolTests : JobPoolContract
{
    private readonly InMemoryLog _log = new();

    public override Task InitializeAsync() => Task.CompletedTask;

    internal override Task<IEventLog> PoolOfAsync(AgentId agent) =>
        Task.FromResult<IEventLog>(new InMemoryJobPool(_log, agent));
}
