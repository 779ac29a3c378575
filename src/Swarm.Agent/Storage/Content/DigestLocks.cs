namespace Swarm.Agent.Storage.Content;

/// <summary>An asynchronous lock per digest, so that each blob has one writer at a time.</summary>
internal sealed class DigestLocks
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Digest, Gate> _gates = [];

    /// <summary>Acquires the lock of a digest; disposing of the result releases it.</summary>
    internal async ValueTask<IDisposable> EnterAsync(Digest digest, CancellationToken cancellationToken)
    {
        Gate gate = Join(digest);
        try
        {
            await gate.Semaphore.WaitAsync(cancellationToken);
        }
        catch
        {
            Leave(digest, gate);
            throw;
        }

        return new Releaser(this, digest, gate);
    }

    /// <summary>Acquires the lock without waiting; null if it is held.</summary>
    internal IDisposable? TryEnter(Digest digest)
    {
        lock (_lock)
        {
            if (_gates.ContainsKey(digest))
            {
                return null;
            }

            Gate gate = Join(digest);
            gate.Semaphore.Wait();
            return new Releaser(this, digest, gate);
        }
    }

    private Gate Join(Digest digest)
    {
        lock (_lock)
        {
            if (!_gates.TryGetValue(digest, out Gate? gate))
            {
                gate = _gates[digest] = new Gate();
            }

            gate.Users++;
            return gate;
        }
    }

    private void Leave(Digest digest, Gate gate)
    {
        lock (_lock)
        {
            if (--gate.Users == 0)
            {
                _gates.Remove(digest);
                gate.Semaphore.Dispose();
            }
        }
    }

    /// <summary>The lock of one digest, which exists while it has a holder or waiters.</summary>
    private sealed class Gate
    {
        internal SemaphoreSlim Semaphore { get; } = new(1, 1);

        internal int Users { get; set; }
    }

    /// <summary>Releases the lock on disposal.</summary>
    private sealed class Releaser(DigestLocks gates, Digest digest, Gate gate) : IDisposable
    {
        public void Dispose()
        {
            gate.Semaphore.Release();
            gates.Leave(digest, gate);
        }
    }
}
