using Swarm.Agent.Runtime;
using Swarm.Model;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>The event log contract, for the in-memory log.</summary>
public sealed class InMemoryEventLogTests : EventLogContract
{
    private readonly InMemoryLog _log = new();

    public override ValueTask InitializeAsync() => ValueTask.CompletedTask;

    internal override Task<IEventLog> OpenLogAsync(AgentId agent) =>
        Task.FromResult<IEventLog>(new InMemoryEventLog(_log, agent));
}
