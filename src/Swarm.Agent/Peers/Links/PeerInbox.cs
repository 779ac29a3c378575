using Microsoft.Extensions.Logging;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Protocol.V1;
using MemberKey = Swarm.Core.Primitives.MemberKey;

namespace Swarm.Agent.Peers.Links;

/// <summary>
/// Decodes incoming peer messages, attributing them to the authenticated peer. A peer's new link replaces its old one,
/// which may belong to a dead process.
/// </summary>
internal sealed class PeerInbox(Action<AgentInput.Peer> deliver, ILogger log)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<AgentId, CancellationTokenSource> _links = [];
    private long _malformed;

    /// <summary>How many messages could not be read.</summary>
    internal long Malformed => Interlocked.Read(ref _malformed);

    /// <summary>Reads a peer's link until it ends or is replaced.</summary>
    internal async Task ReadAsync(
        AgentId peer, IAsyncEnumerable<PeerFrame> frames, CancellationToken cancellationToken)
    {
        CancellationTokenSource replaced = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        CancellationToken stop = replaced.Token;
        await RegisterAsync(peer, replaced);
        try
        {
            bool logged = false;
            await foreach (PeerFrame frame in frames.WithCancellation(stop))
            {
                logged = Deliver(peer, frame, logged);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A newer link replaced this one.
        }
        finally
        {
            Unregister(peer, replaced);
        }
    }

    /// <summary>Handles a datagram; null stands for an invalid one.</summary>
    internal void ReceiveDatagram(AgentId peer, PeerFrame? frame)
    {
        if (frame is null)
        {
            Interlocked.Increment(ref _malformed);
        }
        else
        {
            Deliver(peer, frame, logged: true);
        }
    }

    // The code that removes a link from the table disposes of it: either its successor or the link itself.
    private async Task RegisterAsync(AgentId peer, CancellationTokenSource mine)
    {
        CancellationTokenSource? older;
        lock (_gate)
        {
            _links.TryGetValue(peer, out older);
            _links[peer] = mine;
        }

        if (older is not null)
        {
            await older.CancelAsync();
            older.Dispose();
        }
    }

    private void Unregister(AgentId peer, CancellationTokenSource mine)
    {
        lock (_gate)
        {
            if (_links.TryGetValue(peer, out CancellationTokenSource? current) && current == mine)
            {
                _links.Remove(peer);
                mine.Dispose();
            }
        }
    }

    private bool Deliver(AgentId peer, PeerFrame frame, bool logged)
    {
        MemberKey from = new(peer, new Incarnation(frame.Incarnation));
        foreach (PeerEnvelope envelope in frame.Messages)
        {
            try
            {
                deliver(new AgentInput.Peer(from, PeerCodec.Decode(envelope)));
            }
            catch (FormatException e)
            {
                Interlocked.Increment(ref _malformed);
                if (!logged)
                {
                    Log.MessageMalformed(log, peer, Printable.Of(e.Message));
                    logged = true;
                }
            }
        }

        return logged;
    }
}
