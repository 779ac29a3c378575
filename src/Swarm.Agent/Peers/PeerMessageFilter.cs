using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Verification;

namespace Swarm.Agent.Peers;

/// <summary>
/// Verifies the signatures of consensus messages between the links and the mailbox. Messages of a future epoch wait in
/// a bounded buffer until the log reaches it.
/// </summary>
/// <param name="signatures">Verifies signatures.</param>
/// <param name="forward">Receives the accepted messages.</param>
/// <param name="reportForgery">Reports forged messages: the sender, the reason and the count so far.</param>
internal sealed class PeerMessageFilter(
    ISignatureVerifier signatures, Action<AgentInput.Peer> forward, Action<MemberKey, string, long> reportForgery)
{
    private const int MaxEarly = 1_024;
    private const int MaxPeers = 4_096;

    private readonly Lock _gate = new();
    private readonly Queue<AgentInput.Peer> _early = new();
    private readonly CommitTally _tally = new();
    private readonly Dictionary<AgentId, long> _forgedBy = [];
    private KeyTable _keys = KeyTable.Empty;
    private PeerMessageVerifier _check = new(KeyTable.Empty, signatures);
    private long _forged;
    private long _late;
    private long _tooEarly;

    /// <summary>How many messages were dropped for an invalid signature.</summary>
    internal long Forged => Interlocked.Read(ref _forged);

    /// <summary>How many were dropped as belonging to an old view or incarnation. Lagging peers send these.</summary>
    internal long Late => Interlocked.Read(ref _late);

    /// <summary>How many future-view messages were dropped because the buffer was full.</summary>
    internal long TooEarly => Interlocked.Read(ref _tooEarly);

    /// <summary>Counts a vote that this agent signed.</summary>
    internal void Count(PeerMessage message)
    {
        if (message is PeerMessage.VoteCast cast)
        {
            lock (_gate)
            {
                _tally.Add(cast.Vote);
            }
        }
    }

    /// <summary>Installs the keys of a new epoch and re-checks the buffered messages.</summary>
    internal void SetKeys(KeyTable keys)
    {
        AgentInput.Peer[] buffered;
        lock (_gate)
        {
            _keys = keys;
            _check = new PeerMessageVerifier(keys, signatures);
            buffered = [.. _early];
            _early.Clear();
        }

        foreach (AgentInput.Peer input in buffered)
        {
            Receive(input);
        }
    }

    /// <summary>Checks a received message and forwards, buffers or drops it.</summary>
    internal void Receive(AgentInput.Peer input)
    {
        PeerMessageVerifier check;
        lock (_gate)
        {
            check = _check;
            if (input.Message is PeerMessage.VoteCast cast && _tally.IsSurplus(cast.Vote, _keys))
            {
                return;
            }
        }

        switch (check.Check(input))
        {
            case PeerVerdict.Pass:
                Count(input);
                forward(input);
                break;
            case PeerVerdict.Early:
                Defer(input, check);
                break;
            case PeerVerdict.Forged:
                ReportForgery(input);
                break;
            default:
                Interlocked.Increment(ref _late);
                break;
        }
    }

    private void Count(AgentInput.Peer input) => Count(input.Message);

    private void Defer(AgentInput.Peer input, PeerMessageVerifier usedCheck)
    {
        lock (_gate)
        {
            if (_early.Count >= MaxEarly)
            {
                Interlocked.Increment(ref _tooEarly);
                return;
            }

            if (usedCheck == _check)
            {
                _early.Enqueue(input);
                return;
            }
        }

        // The keys changed during the check, so check again.
        Receive(input);
    }

    // Reports at the 1st, 2nd, 4th, ... message of a peer, so that a flood does not fill the log.
    private void ReportForgery(AgentInput.Peer input)
    {
        Interlocked.Increment(ref _forged);
        long count;
        lock (_gate)
        {
            if (_forgedBy.Count >= MaxPeers)
            {
                _forgedBy.Clear();
            }

            count = _forgedBy[input.From.Agent] = _forgedBy.GetValueOrDefault(input.From.Agent) + 1;
        }

        if (long.IsPow2(count))
        {
            reportForgery(input.From, $"a {input.Message.GetType().Name} with an invalid signature", count);
        }
    }
}
