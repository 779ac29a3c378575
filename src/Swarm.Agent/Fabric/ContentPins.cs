namespace Swarm.Agent.Fabric;

/// <summary>
/// Reference counts that protect blobs in use from eviction. Pin first and then look up: a blob that is found cannot
/// disappear while it is pinned.
/// </summary>
internal sealed class ContentPins
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Digest, int> _users = [];

    /// <summary>Starts a pin scope.</summary>
    /// <param name="look">Called for each digest when it is pinned.</param>
    internal Use Begin(Action<Digest>? look = null) => new(this, look);

    /// <summary>Removes a blob unless it is pinned.</summary>
    /// <returns>The result of <paramref name="remove"/>; 0 if the blob is pinned.</returns>
    internal long RemoveUnlessUsed(Digest digest, Func<long> remove)
    {
        lock (_gate)
        {
            return _users.ContainsKey(digest) ? 0 : remove();
        }
    }

    private void Pin(Digest digest)
    {
        lock (_gate)
        {
            _users[digest] = _users.GetValueOrDefault(digest) + 1;
        }
    }

    private void Unpin(Digest digest)
    {
        lock (_gate)
        {
            if (--_users[digest] == 0)
            {
                _users.Remove(digest);
            }
        }
    }

    /// <summary>The pins of one attempt or request.</summary>
    internal sealed class Use(ContentPins pins, Action<Digest>? look) : IDisposable
    {
        private readonly HashSet<Digest> _used = [];
        private bool _isOver;

        /// <summary>Pins a blob, whether or not it is stored yet.</summary>
        internal void Pin(Digest digest)
        {
            lock (_used)
            {
                if (!_isOver && _used.Add(digest))
                {
                    pins.Pin(digest);
                    look?.Invoke(digest);
                }
            }
        }

        /// <summary>Releases all pins.</summary>
        public void Dispose()
        {
            lock (_used)
            {
                _isOver = true;
                foreach (Digest digest in _used)
                {
                    pins.Unpin(digest);
                }

                _used.Clear();
            }
        }
    }
}
