using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>A component that follows the core's events. Every one that the container has gets all events.</summary>
internal interface IAgentEventListener
{
    /// <summary>
    /// Handles an event without blocking, after the watchers of campaigns have it. It runs on the event loop, except
    /// for <see cref="AgentEvent.PeerMisbehaved"/>.
    /// </summary>
    void OnEvent(AgentEvent agentEvent);
}
