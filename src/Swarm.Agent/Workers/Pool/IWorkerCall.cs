using Grpc.Core;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The agent's side of a call that a worker has been asked to make.</summary>
internal interface IWorkerCall
{
    WorkerSession Session { get; }

    /// <summary>Serves the worker's call until either side ends it.</summary>
    Task ServeAsync(IAsyncStreamReader<Report> reports, IAsyncStreamWriter<Order> orders);
}
