namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Finds silent corruption at the holder. A receiver that rejects a blob asks for it again, so a blob that is read
/// whole a second time is hashed as it is served, at most once a minute.
/// </summary>
internal sealed class ServedCheck(TimeProvider time, Action<Digest> onCorrupt)
{
    private const int MaxRemembered = 4096;

    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(1);

    // The blobs that were read whole, and when each may be hashed next.
    private readonly Dictionary<Digest, DateTimeOffset> _due = [];

    /// <summary>Whether to hash the read of a blob that begins now.</summary>
    internal bool TakeTurn(Digest digest)
    {
        lock (_due)
        {
            return _due.TryGetValue(digest, out DateTimeOffset due) && due <= time.GetUtcNow() && _due.Remove(digest);
        }
    }

    /// <summary>Records that a blob was read to its end.</summary>
    /// <param name="digest">The blob.</param>
    /// <param name="found">The digest of what was read; null if it was not hashed.</param>
    internal void OnRead(Digest digest, Digest? found)
    {
        if (found is not null && found != digest)
        {
            onCorrupt(digest);
        }

        lock (_due)
        {
            if (_due.Count >= MaxRemembered)
            {
                _due.Clear();
            }

            _due[digest] = found == digest ? time.GetUtcNow() + s_interval : _due.GetValueOrDefault(digest);
        }
    }
}
