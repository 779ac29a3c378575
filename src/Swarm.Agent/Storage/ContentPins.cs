namespace Swarm.Agent.Storage;

/// <summary>
/// Reference counts that protect blobs in use from eviction. Pin first and then look up: a blob that is found cannot
/// disappear while it is pinned.
/// </summary>
internal sealed class ContentPins
{
    private readonly Lock _gate = new();

    // Keyed by the digest's prefix, which halves the memory. A collision only keeps another blob for longer.
    private readonly Dictionary<ulong, int> _users = [];

    /// <summary>Starts a pin scope.</summary>
    /// <param name="onPinned">Called for each digest when it is pinned.</param>
    internal Scope Begin(Action<Digest>? onPinned = null) => new(this, onPinned);

    /// <summary>Removes a blob unless it is pinned.</summary>
    /// <returns>The result of <paramref name="remove"/>; 0 if the blob is pinned.</returns>
    internal long RemoveUnlessPinned(Digest digest, Func<long> remove)
    {
        lock (_gate)
        {
            return _users.ContainsKey(digest.Prefix) ? 0 : remove();
        }
    }

    /// <summary>Changes a blob unless it is pinned.</summary>
    internal void ChangeUnlessPinned(Digest digest, Action change) => RemoveUnlessPinned(digest, () =>
    {
        change();
        return 0;
    });

    private void Pin(Digest digest)
    {
        lock (_gate)
        {
            _users[digest.Prefix] = _users.GetValueOrDefault(digest.Prefix) + 1;
        }
    }

    private void Unpin(Digest digest)
    {
        lock (_gate)
        {
            if (--_users[digest.Prefix] == 0)
            {
                _users.Remove(digest.Prefix);
            }
        }
    }

    /// <summary>The pins of one attempt or request.</summary>
    internal sealed class Scope(ContentPins pins, Action<Digest>? onPinned) : IDisposable
    {
        private readonly HashSet<Digest> _pinned = [];
        private bool _isDisposed;

        /// <summary>Pins a blob, whether or not it is stored yet.</summary>
        internal void Pin(Digest digest)
        {
            lock (_pinned)
            {
                if (!_isDisposed && _pinned.Add(digest))
                {
                    pins.Pin(digest);
                    onPinned?.Invoke(digest);
                }
            }
        }

        /// <summary>Releases all pins.</summary>
        public void Dispose()
        {
            lock (_pinned)
            {
                _isDisposed = true;
                foreach (Digest digest in _pinned)
                {
                    pins.Unpin(digest);
                }

                _pinned.Clear();
            }
        }
    }
}
