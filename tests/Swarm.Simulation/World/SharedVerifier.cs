using System.Runtime.CompilerServices;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.World;

/// <summary>
/// Runs the production signature checks once for many processes, since the verdicts depend only on the log. The first
/// agent has its own instance, and its state is compared with the others as usual.
/// </summary>
internal sealed class SharedVerifier(ISignatureVerifier signatures)
{
    private const int CacheSize = 1_024;

    private readonly LogEntryVerifier _entries = new(signatures);
    private readonly List<(AgentInput.LogEntryRead Good, PeerMessageVerifier Peers)> _read = [];
    private readonly CachedVerdict[] _cache = new CachedVerdict[CacheSize];

    /// <summary>The peer verifier before any entry is read.</summary>
    internal PeerMessageVerifier Initial { get; } = new(KeyTable.Empty, signatures);

    /// <summary>
    /// Returns the entry without its invalid signatures, and the peer verifier that applies after it.
    /// </summary>
    internal (AgentInput.LogEntryRead Good, PeerMessageVerifier Peers) Read(AgentInput.LogEntryRead entry)
    {
        if (entry.Sequence > (ulong)_read.Count)
        {
            KeyTable before = _entries.Keys;
            PeerMessageVerifier peers = _read.Count > 0 ? _read[^1].Peers : Initial;
            AgentInput.LogEntryRead good = _entries.Check(entry);
            _read.Add((good, _entries.Keys == before ? peers : new PeerMessageVerifier(_entries.Keys, signatures)));
        }

        return _read[(int)entry.Sequence - 1];
    }

    /// <summary>Verifies a message, caching the verdict for its other recipients.</summary>
    internal PeerVerdict Verify(AgentInput.Peer input, PeerMessageVerifier peers)
    {
        ref CachedVerdict known = ref _cache[RuntimeHelpers.GetHashCode(input.Message) % CacheSize];
        if (!ReferenceEquals(known.Message, input.Message) || known.Peers != peers || known.From != input.From)
        {
            known = new CachedVerdict(input.Message, input.From, peers, peers.Check(input));
        }

        return known.Verdict;
    }

    private readonly record struct CachedVerdict(
        PeerMessage Message, MemberKey From, PeerMessageVerifier Peers, PeerVerdict Verdict);
}
