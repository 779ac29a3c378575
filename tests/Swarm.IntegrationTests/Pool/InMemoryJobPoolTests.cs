using Swarm.Agent.Runtime;
using Swarm.Model;

namespace Swarm.IntegrationTests.Pool;

/// <summary>The contract, kept by the log in memory.</summary>
public sealed class InMemoryJobPoolTests : JobPoolContract
{
    private readonly InMemoryLog _log = new();

    public override Task InitializeAsync() => Task.CompletedTask;

    internal override Task<IEventLog> PoolOfAsync(AgentId agent) =>
        Task.FromResult<IEventLog>(new InMemoryJobPool(_log, agent));
}
