namespace Swarm.Agent.Hosting;

/// <summary>A hosted service with work that must wait until the agent's port and socket accept connections.</summary>
internal interface IListeningObserver
{
    Task OnListeningAsync();
}
