using Swarm.Agent.Platform;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>The attempts that a worker keeps across connections, by the id of their run. Not thread-safe.</summary>
internal sealed class NodeRuns : IAsyncDisposable
{
    private readonly Dictionary<string, NodeAttempt> _runs = [];
    private readonly TaskSet _ending = new();

    internal IReadOnlyCollection<string> Ids => _runs.Keys;

    /// <summary>How long the worker has to wait for its agent for their sake.</summary>
    internal TimeSpan LongestLease => _runs.Values.Select(run => run.Lease).DefaultIfEmpty().Max();

    /// <summary>Makes the call that a ticket asks for.</summary>
    internal async Task CallAsync(ToWorker ticket, NodeContext node, Link.LinkClient agent, CancellationToken closed)
    {
        await using NodeAttempt? passing = ticket.Run.Length == 0 ? new NodeAttempt(node) : null;
        NodeAttempt attempt = passing ?? _runs.GetValueOrDefault(ticket.Run) ?? (_runs[ticket.Run] = new(node));
        await attempt.CallAsync(agent, ticket.Ticket, closed);
    }

    /// <summary>Begins to stop a run's programs and to remove its files.</summary>
    internal void End(string id)
    {
        if (_runs.Remove(id, out NodeAttempt? run))
        {
            _ending.Start(() => run.DisposeAsync().AsTask());
        }
    }

    /// <summary>Ends the runs that no agent can still wait for after an outage of some length.</summary>
    internal void EndExpired(TimeSpan away) =>
        Array.ForEach([.. _runs.Where(one => one.Value.Lease <= away).Select(one => one.Key)], End);

    internal void EndAll() => EndExpired(TimeSpan.MaxValue);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_runs.Select(one => one.Value.SaveExitsAsync(one.Key)));
        EndAll();
        await _ending.WhenAllAsync();
        if (_ending.Failed.IsCompleted)
        {
            throw new InvalidOperationException("an attempt could not be ended", await _ending.Failed);
        }
    }
}
