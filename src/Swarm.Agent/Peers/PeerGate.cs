using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Core.Signing;

namespace Swarm.Agent.Peers;

/// <summary>
/// Verifies the signatures of consensus messages between the links and the mailbox. Messages of a future epoch wait in
/// a bounded buffer until the log reaches it.
/// </summary>
/// <param name="signatures">Verifies signatures.</param>
/// <param name="pass">Receives the accepted messages.</param>
/// <param name="complain">Reports forged messages: the sender, the reason and the count so far.</param>
internal sealed class PeerGate(
    ISignatures signatures, Action<AgentInput.Peer> pass, Action<MemberKey, string, long> complain)
{
    private const int MaxEarly = 1_024;
    private const int MaxPeers = 4_096;

    private readonly Lock _gate = new();
    private readonly Queue<AgentInput.Peer> _early = new();
    private readonly CommitTally _tally = new();
    private readonly Dictionary<AgentId, long> _forgedBy = [];
    private KeyTable _keys = KeyTable.Empty;
    private PeerCheck _check = new(KeyTable.Empty, signatures);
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
    internal void Use(KeyTable keys)
    {
        AgentInput.Peer[] waited;
        lock (_gate)
        {
            _keys = keys;
            _check = new PeerCheck(keys, signatures);
            waited = [.. _early];
            _early.Clear();
        }

        foreach (AgentInput.Peer word in waited)
        {
            Hear(word);
        }
    }

    /// <summary>Checks a received message and forwards, buffers or drops it.</summary>
    internal void Hear(AgentInput.Peer word)
    {
        PeerCheck check;
        lock (_gate)
        {
            check = _check;
            if (word.Message is PeerMessage.VoteCast cast && _tally.IsSurplus(cast.Vote, _keys))
            {
                return;
            }
        }

        switch (check.Judge(word))
        {
            case PeerVerdict.Pass:
                Count(word);
                pass(word);
                break;
            case PeerVerdict.Early:
                Keep(word, check);
                break;
            case PeerVerdict.Forged:
                Complain(word);
                break;
            default:
                Interlocked.Increment(ref _late);
                break;
        }
    }

    private void Count(AgentInput.Peer word) => Count(word.Message);

    private void Keep(AgentInput.Peer word, PeerCheck judge)
    {
        lock (_gate)
        {
            if (_early.Count >= MaxEarly)
            {
                Interlocked.Increment(ref _tooEarly);
                return;
            }

            if (judge == _check)
            {
                _early.Enqueue(word);
                return;
            }
        }

        // The keys changed during the check, so check again.
        Hear(word);
    }

    // Reports at the 1st, 2nd, 4th, ... message of a peer, so that a flood does not fill the log.
    private void Complain(AgentInput.Peer word)
    {
        Interlocked.Increment(ref _forged);
        long count;
        lock (_gate)
        {
            if (_forgedBy.Count >= MaxPeers)
            {
                _forgedBy.Clear();
            }

            count = _forgedBy[word.From.Agent] = _forgedBy.GetValueOrDefault(word.From.Agent) + 1;
        }

        if (long.IsPow2(count))
        {
            complain(word.From, $"a {word.Message.GetType().Name} with an invalid signature", count);
        }
    }
}
