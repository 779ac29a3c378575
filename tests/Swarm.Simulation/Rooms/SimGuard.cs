using System.Runtime.CompilerServices;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Simulation.Rooms;

/// <summary>
/// The shipped checks of signatures, done once for many processes: what an entry or a word is found to be follows from
/// the log alone, so whoever checks finds the same. The first agent has a guard of its own, and what it comes to
/// believe is compared with the others like everything else.
/// </summary>
internal sealed class SimGuard(ISignatureVerifier signatures)
{
    private const int Remembered = 1_024;

    private readonly LogEntryVerifier _entries = new(signatures);
    private readonly List<(AgentInput.LogEntryRead Good, PeerMessageVerifier Peers)> _read = [];
    private readonly Judged[] _judged = new Judged[Remembered];

    /// <summary>How peers are judged before anything was read.</summary>
    internal PeerMessageVerifier AtFirst { get; } = new(KeyTable.Empty, signatures);

    /// <summary>The entry without the signatures that do not hold, and how peers are judged from there on.</summary>
    internal (AgentInput.LogEntryRead Good, PeerMessageVerifier Peers) Read(AgentInput.LogEntryRead entry)
    {
        if (entry.Sequence > (ulong)_read.Count)
        {
            KeyTable before = _entries.Keys;
            PeerMessageVerifier peers = _read.Count > 0 ? _read[^1].Peers : AtFirst;
            AgentInput.LogEntryRead good = _entries.Check(entry);
            _read.Add((good, _entries.Keys == before ? peers : new PeerMessageVerifier(_entries.Keys, signatures)));
        }

        return _read[(int)entry.Sequence - 1];
    }

    /// <summary>Judges a word, which many hear, by what was read of the log.</summary>
    internal PeerVerdict Judge(AgentInput.Peer word, PeerMessageVerifier peers)
    {
        ref Judged known = ref _judged[RuntimeHelpers.GetHashCode(word.Message) % Remembered];
        if (!ReferenceEquals(known.Message, word.Message) || known.Peers != peers || known.From != word.From)
        {
            known = new Judged(word.Message, word.From, peers, peers.Check(word));
        }

        return known.Verdict;
    }

    private readonly record struct Judged(
        PeerMessage Message, MemberKey From, PeerMessageVerifier Peers, PeerVerdict Verdict);
}
