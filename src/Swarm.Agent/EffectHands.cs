using Swarm.Agent.Execution;
using Swarm.Agent.Fabric;
using Swarm.Agent.Identity;
using Swarm.Agent.Ports;
using Swarm.Agent.Telemetry;

namespace Swarm.Agent;

/// <summary>The components that carry out the core's effects.</summary>
internal sealed record EffectHands(
    IJobPool Pool,
    IPeerTransport Peers,
    VoteSigner Signer,
    ActivityRunner Runner,
    DataFabric Fabric,
    AgentEventObserver Observer,
    AgentMailbox Mailbox);
