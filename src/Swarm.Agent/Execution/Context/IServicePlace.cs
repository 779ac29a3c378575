using System.Net.Sockets;
using Swarm.Core.Views;

namespace Swarm.Agent.Execution.Context;

/// <summary>Reaches the process of one attempt of a service, on this host or on a worker.</summary>
internal interface IServicePlace
{
    /// <summary>The shape of its worker; null on this host.</summary>
    WorkerShape? Worker => null;

    /// <returns>Null if the process does not listen, or cannot be reached now.</returns>
    /// <exception cref="SwarmException">Its worker refuses.</exception>
    Task<Socket?> TryConnectAsync(CancellationToken cancellationToken);

    /// <summary>Kills the process, if it listens and can be reached now.</summary>
    Task KillAsync(CancellationToken cancellationToken);
}
