namespace Swarm.Agent.Peers;

/// <summary>
/// A pool of connections for blob transfers, separate from peer links so that a large transfer cannot delay a vote.
/// </summary>
internal sealed class PeerConnectionPool(Func<AgentId, string, PeerConnection> open) : IDisposable
{
    /// <summary>The maximum number of pooled connections.</summary>
    internal const int Capacity = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<(AgentId, string), Entry> _connections = [];
    private readonly Queue<(AgentId, string)> _order = new();

    /// <summary>
    /// Leases the connection to an agent. When the pool is full, the oldest connection is evicted and closed after its
    /// last lease ends.
    /// </summary>
    internal Lease Acquire(AgentId agent, string endpoint)
    {
        (AgentId, string) key = (agent, endpoint);
        lock (_gate)
        {
            if (!_connections.TryGetValue(key, out Entry? entry))
            {
                if (_order.Count >= Capacity && _connections.Remove(_order.Dequeue(), out Entry? oldest))
                {
                    Release(oldest);
                }

                entry = new Entry(open(agent, endpoint));
                _order.Enqueue(key);
                _connections[key] = entry;
            }

            entry.References++;
            return new Lease(this, entry);
        }
    }

    /// <summary>Closes all pooled connections, including leased ones.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (Entry entry in _connections.Values)
            {
                entry.Connection.Dispose();
            }

            _connections.Clear();
            _order.Clear();
        }
    }

    // The pool holds a reference too; the last release closes the connection.
    private void Release(Entry entry)
    {
        lock (_gate)
        {
            if (--entry.References == 0)
            {
                entry.Connection.Dispose();
            }
        }
    }

    /// <summary>A lease that keeps a connection open until it is disposed of.</summary>
    internal sealed class Lease : IDisposable
    {
        private readonly PeerConnectionPool _connections;
        private Entry? _entry;

        internal Lease(PeerConnectionPool pool, Entry entry)
        {
            _connections = pool;
            _entry = entry;
            Connection = entry.Connection;
        }

        internal PeerConnection Connection { get; }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _entry, null) is { } entry)
            {
                _connections.Release(entry);
            }
        }
    }

    /// <summary>A reference-counted connection.</summary>
    internal sealed class Entry(PeerConnection connection)
    {
        internal PeerConnection Connection { get; } = connection;

        internal int References { get; set; } = 1;
    }
}
