using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Overlay;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that processes at the same log position use the same rings, and that no honest member is accused.
/// </summary>
internal sealed class OverlayChecker
{
    // Per-message overhead: sequence number, tag, UDP and IP headers for a datagram; TLS record, TCP and IP headers
    // otherwise.
    private const int DatagramOverhead = 24 + 28;
    private const int StreamOverhead = 22 + 40;

    private readonly Dictionary<(long Epoch, long Generation), Digest> _rings = [];

    /// <summary>How often rings were installed.</summary>
    internal int Installed => _rings.Count;

    /// <summary>The accused members, with the reasons.</summary>
    internal List<(string Member, string Why)> Accusations { get; } = [];

    /// <summary>When the first ring search of each epoch began.</summary>
    internal Dictionary<long, long> SearchedAt { get; } = [];

    /// <summary>When the last process installed each set of rings.</summary>
    internal Dictionary<(long Epoch, long Generation), long> HeldAt { get; } = [];

    /// <summary>When each agent first received a data query.</summary>
    internal Dictionary<AgentId, long> ReceivedAt { get; } = [];

    /// <summary>Whether to count the bytes of heartbeats, latency reports and ring agreement.</summary>
    internal bool CountsBytes { get; set; }

    /// <summary>The bytes counted.</summary>
    internal long Bytes { get; private set; }

    /// <summary>The bytes counted without heartbeats: latency reports and ring agreement.</summary>
    internal long ControlBytes { get; private set; }

    internal void OnEffect(SimProcess process, Effect effect, long now)
    {
        switch (effect)
        {
            case Effect.ComputeRings { Task: { Proposal: null } search }:
                SearchedAt.TryAdd(search.Epoch, now);
                break;
            case Effect.LookUpData:
                ReceivedAt.TryAdd(process.Agent.Id, now);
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
                int bytes =
                    PeerCodec.Encode(send.Message).CalculateSize() + (isBeat ? DatagramOverhead : StreamOverhead);
                Bytes += bytes;
                ControlBytes += isBeat ? 0 : bytes;
                break;
            default:
                break;
        }
    }

    internal string? OnObserved(SimProcess process, AgentEvent seen, SimWorld world)
    {
        if (seen is AgentEvent.OverlayDataRejected rejected)
        {
            Accusations.Add((rejected.Member.Agent.Text, rejected.Why));
            if (!world.Agents.Any(agent => agent.Id == rejected.Member.Agent && agent.IsByzantine))
            {
                return $"{process.Agent.Id} accuses honest member {rejected.Member} of false overlay data: "
                    + $"{rejected.Why}";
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
            : $"{process.Agent.Id} disagrees with others on the rings {key}";
    }
}
