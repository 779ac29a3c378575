using Swarm.Agent.Platform;

namespace Swarm.Agent.Security.Identity;

/// <summary>Handshakes that await the caller's proof. Each can be completed once, within ten seconds.</summary>
internal sealed class PendingHandshakes(TimeProvider time)
{
    private const int Capacity = 256;
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<Digest, (SecretHandshake Introduction, long Since)> _pending = [];
    private readonly Queue<Digest> _order = new();

    /// <summary>Starts a handshake, evicting the oldest if the table is full.</summary>
    internal SecretHandshake Begin(Digest nonceA, Digest certificate, AgentId caller, AgentId callee)
    {
        SecretHandshake handshake = new(nonceA, RandomBytes.NewNonce(), certificate, caller, callee);
        lock (_gate)
        {
            while (_order.Count >= Capacity)
            {
                _pending.Remove(_order.Dequeue());
            }

            _order.Enqueue(handshake.NonceB);
            _pending[handshake.NonceB] = (handshake, time.GetTimestamp());
        }

        return handshake;
    }

    /// <summary>Removes and returns the handshake of a nonce; null if it is unknown or expired.</summary>
    internal SecretHandshake? Take(Digest nonceB)
    {
        lock (_gate)
        {
            return _pending.Remove(nonceB, out (SecretHandshake Introduction, long Since) found)
                && time.GetElapsedTime(found.Since) <= Lifetime
                ? found.Introduction
                : null;
        }
    }
}
