using Swarm.Core.Messages;
using Swarm.Core.Verification;

namespace Swarm.Simulation.World;

/// <summary>Verifies signatures before inputs reach a process's mailbox, as a real agent does.</summary>
internal sealed class SimInputFilter(SharedVerifier verifier)
{
    private const int MaxEarly = 1_024;

    private readonly Queue<AgentInput.Peer> _early = new();
    private PeerMessageVerifier _peers = verifier.Initial;

    /// <summary>Verifies the next log entry.</summary>
    /// <param name="entry">The entry as stored.</param>
    /// <param name="waited">The buffered messages for a view that is now installed.</param>
    /// <returns>The entry without its invalid signatures.</returns>
    internal AgentInput.LogEntryRead Read(AgentInput.LogEntryRead entry, out IReadOnlyList<AgentInput.Peer> waited)
    {
        (AgentInput.LogEntryRead good, PeerMessageVerifier peers) = verifier.Read(entry);
        waited = [];
        if (peers != _peers)
        {
            _peers = peers;
            waited = [.. _early];
            _early.Clear();
        }

        return good;
    }

    /// <summary>Verifies a message. One for a future view is buffered until that view is read.</summary>
    internal PeerVerdict Verify(AgentInput.Peer message)
    {
        PeerVerdict verdict = verifier.Verify(message, _peers);
        if (verdict == PeerVerdict.Early && _early.Count < MaxEarly)
        {
            _early.Enqueue(message);
        }

        return verdict;
    }
}
