using Swarm.Core.Messages;
using Swarm.Core.Verification;

namespace Swarm.Simulation.Rooms;

/// <summary>What stands before a process's mailbox, as in a real agent: signatures are checked here.</summary>
internal sealed class SimGate(SimGuard guard)
{
    private const int MaxEarly = 1_024;

    private readonly Queue<AgentInput.Peer> _early = new();
    private PeerMessageVerifier _peers = guard.AtFirst;

    /// <summary>Reads the next entry of the log.</summary>
    /// <param name="entry">The entry as it was stored.</param>
    /// <param name="waited">What peers said about a view that is installed now.</param>
    /// <returns>The entry without the signatures that do not hold.</returns>
    internal AgentInput.LogEntryRead Read(AgentInput.LogEntryRead entry, out IReadOnlyList<AgentInput.Peer> waited)
    {
        (AgentInput.LogEntryRead good, PeerMessageVerifier peers) = guard.Read(entry);
        waited = [];
        if (peers != _peers)
        {
            _peers = peers;
            waited = [.. _early];
            _early.Clear();
        }

        return good;
    }

    /// <summary>Judges a word; what is early is kept until its view is read of.</summary>
    internal PeerVerdict Judge(AgentInput.Peer word)
    {
        PeerVerdict verdict = guard.Judge(word, _peers);
        if (verdict == PeerVerdict.Early && _early.Count < MaxEarly)
        {
            _early.Enqueue(word);
        }

        return verdict;
    }
}
