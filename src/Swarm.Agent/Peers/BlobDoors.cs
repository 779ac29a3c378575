namespace Swarm.Agent.Peers;

/// <summary>
/// A pool of connections for blob transfers, separate from peer links so that a large transfer cannot delay a vote.
/// </summary>
internal sealed class BlobDoors(Func<AgentId, string, PeerDoor> open) : IDisposable
{
    /// <summary>The maximum number of pooled connections.</summary>
    internal const int Capacity = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<(AgentId, string), Kept> _doors = [];
    private readonly Queue<(AgentId, string)> _order = new();

    /// <summary>
    /// Leases the connection to an agent. When the pool is full, the oldest connection is evicted and closed after its
    /// last lease ends.
    /// </summary>
    internal Use At(AgentId agent, string endpoint)
    {
        (AgentId, string) key = (agent, endpoint);
        lock (_gate)
        {
            if (!_doors.TryGetValue(key, out Kept? kept))
            {
                if (_order.Count >= Capacity && _doors.Remove(_order.Dequeue(), out Kept? oldest))
                {
                    Leave(oldest);
                }

                kept = new Kept(open(agent, endpoint));
                _order.Enqueue(key);
                _doors[key] = kept;
            }

            kept.Users++;
            return new Use(this, kept);
        }
    }

    /// <summary>Closes all pooled connections, including leased ones.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (Kept kept in _doors.Values)
            {
                kept.Door.Dispose();
            }

            _doors.Clear();
            _order.Clear();
        }
    }

    // The pool holds a reference too; the last release closes the connection.
    private void Leave(Kept kept)
    {
        lock (_gate)
        {
            if (--kept.Users == 0)
            {
                kept.Door.Dispose();
            }
        }
    }

    /// <summary>A lease that keeps a connection open until it is disposed of.</summary>
    internal sealed class Use : IDisposable
    {
        private readonly BlobDoors _doors;
        private Kept? _kept;

        internal Use(BlobDoors doors, Kept kept)
        {
            _doors = doors;
            _kept = kept;
            Door = kept.Door;
        }

        internal PeerDoor Door { get; }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _kept, null) is { } kept)
            {
                _doors.Leave(kept);
            }
        }
    }

    /// <summary>A reference-counted connection.</summary>
    internal sealed class Kept(PeerDoor door)
    {
        internal PeerDoor Door { get; } = door;

        internal int Users { get; set; } = 1;
    }
}
