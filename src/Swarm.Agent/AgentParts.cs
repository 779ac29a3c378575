using Swarm.Agent.Broker;
using Swarm.Agent.Control;
using Swarm.Agent.Execution;
using Swarm.Agent.Fabric;
using Swarm.Agent.Identity;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Pilots;
using Swarm.Agent.Pool;
using Swarm.Agent.Telemetry;
using Swarm.Core.Signing;

namespace Swarm.Agent;

/// <summary>The parts of a running agent, in the order in which they began; they end in reverse.</summary>
internal sealed class AgentParts
{
    private KnownSwarm? _known;

    internal AgentMailbox Mailbox { get; } = new();

    internal CampaignWatch Watch { get; } = new();

    internal AgentKey Key { get; set; } = null!;

    internal SignatureBook Signatures { get; } = new();

    internal PeerGate Gate { get; set; } = null!;

    internal EntryGate EntryGate { get; set; } = null!;

    internal PeerIdentity Identity { get; set; } = null!;

    internal OwnerBook Owners { get; set; } = null!;

    internal LogTrust LogTrust { get; set; } = null!;

    internal BrokerProcess? Broker { get; set; }

    /// <summary>The network that this agent plays to be in; null in earnest.</summary>
    internal LabNetwork? Lab { get; set; }

    /// <summary>Makes the way to the broker long; null in earnest.</summary>
    internal LabRelay? BrokerWay { get; set; }

    internal NatsJobPool Pool { get; set; } = null!;

    internal GrpcPeerTransport Peers { get; set; } = null!;

    internal PeerService Serving { get; set; } = null!;

    internal RelayDesk Relay { get; set; } = null!;

    /// <summary>What this agent knows of its swarm; null before it is in. Replaced whole by the loop.</summary>
    internal KnownSwarm? Known { get => Volatile.Read(ref _known); set => Volatile.Write(ref _known, value); }

    internal DiskContentStore Store { get; set; } = null!;

    internal DataFabric Fabric { get; set; } = null!;

    internal PluginCatalog Plugins { get; set; } = null!;

    internal RunRecords Records { get; set; } = null!;

    internal ProcessRunner Processes { get; set; } = null!;

    internal ActivityRunner Runner { get; set; } = null!;

    internal AgentEventObserver Observer { get; set; } = null!;

    internal EffectRunner Effects { get; set; } = null!;

    internal AgentLoop Loop { get; set; } = null!;

    internal ActivityCalls Activities { get; set; } = null!;

    internal AgentFacts Facts { get; set; } = null!;

    /// <summary>Its pilots; null when it has none.</summary>
    internal PilotFleet? Fleet { get; set; }

    /// <summary>How many messages between agents these parts have dropped, by reason.</summary>
    internal (string Reason, long Count)[] DroppedMessages() =>
    [
        ("forged", Gate.Forged), ("malformed", Serving.Malformed), ("late", Gate.Late), ("early", Gate.TooEarly),
        ("unsent", Peers.Dropped),
    ];
}
