using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Overlay;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Sees to it that whoever has read as far uses the same rings, and that an honest member is never blamed for its
/// proposals.
/// </summary>
internal sealed class OverlayChecker
{
    // A datagram's number and seal, and the headers of UDP and IP; a TLS record's, and those of TCP and IP.
    private const int AroundDatagram = 24 + 28;
    private const int AroundWord = 22 + 40;

    private readonly Dictionary<(long Epoch, long Generation), Digest> _rings = [];

    /// <summary>How often rings were installed.</summary>
    internal int Installed => _rings.Count;

    /// <summary>Who was not believed, and why.</summary>
    internal List<(string Member, string Why)> Doubts { get; } = [];

    /// <summary>When somebody first looked for rings for an epoch.</summary>
    internal Dictionary<long, long> SearchedAt { get; } = [];

    /// <summary>When the last that was to use some rings began to.</summary>
    internal Dictionary<(long Epoch, long Generation), long> HeldAt { get; } = [];

    /// <summary>Who heard of a need, and when first.</summary>
    internal Dictionary<AgentId, long> Heard { get; } = [];

    /// <summary>Whether to count what is said to measure, tell and agree.</summary>
    internal bool CountsBytes { get; set; }

    /// <summary>How many bytes that was.</summary>
    internal long Bytes { get; private set; }

    /// <summary>How many of them were no heartbeats: what it takes to tell latencies and to agree on rings.</summary>
    internal long ToldBytes { get; private set; }

    internal void OnEffect(SimProcess process, Effect effect, long now)
    {
        switch (effect)
        {
            case Effect.ComputeRings { Task: { Proposal: null } search }:
                SearchedAt.TryAdd(search.Epoch, now);
                break;
            case Effect.LookUpData:
                Heard.TryAdd(process.Agent.Id, now);
                break;
            case Effect.Observe { Event: AgentEvent.RingsInstalled { Rings: var rings } }:
                HeldAt[(rings.Epoch, rings.Generation)] = now;
                break;
            case Effect.Send
            {
                Message: PeerMessage.Heartbeat or PeerMessage.LatencyReport
                or PeerMessage.RingsProposed or PeerMessage.RingsVoted
            } send when CountsBytes:
                bool isBeat = send.Message is PeerMessage.Heartbeat;
                int bytes = PeerCodec.Encode(send.Message).CalculateSize() + (isBeat ? AroundDatagram : AroundWord);
                Bytes += bytes;
                ToldBytes += isBeat ? 0 : bytes;
                break;
            default:
                break;
        }
    }

    internal string? OnObserved(SimProcess process, AgentEvent seen, SimWorld world)
    {
        if (seen is AgentEvent.OverlayDataRejected doubted)
        {
            Doubts.Add((doubted.Member.Agent.Text, doubted.Why));
            if (!world.Agents.Any(agent => agent.Id == doubted.Member.Agent && agent.IsLiar))
            {
                return $"{process.Agent.Id} accuses {doubted.Member}, who is honest, about the overlay: {doubted.Why}";
            }
        }

        if (seen is not AgentEvent.RingsInstalled installed)
        {
            return null;
        }

        RingMap rings = process.Core.Queries.Rings;
        (long, long) key = (installed.Rings.Epoch, installed.Rings.Generation);
        Digest used = rings.Rings.Fingerprint();
        return rings.Generation != installed.Rings.Generation || rings.View.Epoch != installed.Rings.Epoch
            ? $"{process.Agent.Id} does not use the rings {key} that it saw installed"
            : _rings.TryAdd(key, used) || _rings[key] == used ? null
            : $"{process.Agent.Id} uses other rings {key} than others do";
    }
}
