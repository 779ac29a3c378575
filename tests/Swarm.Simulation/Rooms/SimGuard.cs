using System.Runtime.CompilerServices;
using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Core.Signing;

namespace Swarm.Simulation.Rooms;

/// <summary>
/// The shipped checks of signatures, done once for many processes: what an entry or a word is found to be follows from
/// the log alone, so whoever checks finds the same. The first agent has a guard of its own, and what it comes to
/// believe is compared with the others like everything else.
/// </summary>
internal sealed class SimGuard(ISignatures signatures)
{
    private const int Remembered = 1_024;

    private readonly EntryGate _entries = new(signatures);
    private readonly List<(AgentInput.PoolEntry Good, PeerCheck Peers)> _read = [];
    private readonly Judged[] _judged = new Judged[Remembered];

    /// <summary>How peers are judged before anything was read.</summary>
    internal PeerCheck AtFirst { get; } = new(KeyTable.Empty, signatures);

    /// <summary>The entry without the signatures that do not hold, and how peers are judged from there on.</summary>
    internal (AgentInput.PoolEntry Good, PeerCheck Peers) Read(AgentInput.PoolEntry entry)
    {
        if (entry.Sequence > (ulong)_read.Count)
        {
            KeyTable before = _entries.Keys;
            PeerCheck peers = _read.Count > 0 ? _read[^1].Peers : AtFirst;
            AgentInput.PoolEntry good = _entries.Check(entry);
            _read.Add((good, _entries.Keys == before ? peers : new PeerCheck(_entries.Keys, signatures)));
        }

        return _read[(int)entry.Sequence - 1];
    }

    /// <summary>Judges a word, which many hear, by what was read of the log.</summary>
    internal PeerVerdict Judge(AgentInput.Peer word, PeerCheck peers)
    {
        ref Judged known = ref _judged[RuntimeHelpers.GetHashCode(word.Message) % Remembered];
        if (!ReferenceEquals(known.Message, word.Message) || known.Peers != peers || known.From != word.From)
        {
            known = new Judged(word.Message, word.From, peers, peers.Judge(word));
        }

        return known.Verdict;
    }

    private readonly record struct Judged(PeerMessage Message, MemberKey From, PeerCheck Peers, PeerVerdict Verdict);
}
