using System.Runtime.CompilerServices;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.World;

/// <summary>
/// Runs the production signature checks once for many processes, since the verdicts depend only on the log. The first
/// agent has its own instance, and its state is compared with the others as usual.
/// </summary>
/// <param name="signatures">Verifies signatures.</param>
/// <param name="start">The snapshot after which it reads; null for the start of the log.</param>
internal sealed class SharedVerifier(ISignatureVerifier signatures, StateImage? start = null)
{
    private const int CacheSize = 1_024;

    private readonly LogEntryVerifier _entries = StartAt(signatures, start);
    private readonly List<(AgentInput.LogEntryRead Good, PeerMessageVerifier Peers)> _read = [];
    private readonly CachedVerdict[] _cache = new CachedVerdict[CacheSize];

    /// <summary>The peer verifier before any entry is read.</summary>
    internal PeerMessageVerifier Initial =>
        field ??= new(start is null ? KeyTable.Empty : _entries.Keys, signatures);

    /// <summary>
    /// Returns the entry without its invalid signatures, and the peer verifier that applies after it.
    /// </summary>
    internal (AgentInput.LogEntryRead Good, PeerMessageVerifier Peers) Read(AgentInput.LogEntryRead entry)
    {
        int index = (int)(entry.Sequence - (start?.Sequence ?? 0)) - 1;
        if (index >= _read.Count)
        {
            KeyTable before = _entries.Keys;
            PeerMessageVerifier peers = _read.Count > 0 ? _read[^1].Peers : Initial;
            AgentInput.LogEntryRead good = _entries.Check(entry);
            _read.Add((good, _entries.Keys == before ? peers : new PeerMessageVerifier(_entries.Keys, signatures)));
        }

        return _read[index];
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

    private static LogEntryVerifier StartAt(ISignatureVerifier signatures, StateImage? start)
    {
        LogEntryVerifier entries = new(signatures);
        if (start is not null)
        {
            entries.Load(start);
        }

        return entries;
    }

    private readonly record struct CachedVerdict(
        PeerMessage Message, MemberKey From, PeerMessageVerifier Peers, PeerVerdict Verdict);
}
