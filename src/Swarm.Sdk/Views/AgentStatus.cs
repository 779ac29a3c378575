namespace Swarm.Sdk.Views;

/// <summary>An agent's own status.</summary>
/// <param name="Agent">The agent's name.</param>
/// <param name="Version">The software version.</param>
/// <param name="SwarmId">The id of its swarm.</param>
/// <param name="Incarnation">The incarnation number, which changes with each restart.</param>
/// <param name="Epoch">The epoch of its view.</param>
/// <param name="State">starting, ready, draining or stopping.</param>
/// <param name="Endpoint">The peer endpoint.</param>
/// <param name="Socket">The control socket.</param>
/// <param name="ProcessId">The process id.</param>
/// <param name="Uptime">The time since it started.</param>
/// <param name="Broker">The status of its broker connection.</param>
/// <param name="Running">The number of running activities.</param>
/// <param name="Queued">The number of activities assigned but not started.</param>
/// <param name="Offered">The resources that it offers.</param>
/// <param name="Used">The resources in use.</param>
/// <param name="MemoryBytes">The memory used by the agent process.</param>
/// <param name="Runs">The running activities.</param>
/// <param name="Counters">Counters since it started.</param>
public sealed record AgentStatus(
    string Agent, string Version, string SwarmId, long Incarnation, long Epoch, string State, string Endpoint,
    string Socket, int ProcessId, TimeSpan Uptime, BrokerStatus Broker, int Running, int Queued, Resources Offered,
    Resources Used, long MemoryBytes, IReadOnlyList<RunningActivity> Runs, AgentCounters Counters)
{
    /// <summary>Which of the results that it keeps have too few copies, and why; empty if none has.</summary>
    public string MissingCopies { get; init; } = "";

    /// <summary>Its simulated location in a single-machine lab; empty otherwise.</summary>
    public string Lab { get; init; } = "";

    /// <summary>The protocol version that the swarm uses; 0 if the agent is too old to report it.</summary>
    public int Protocol { get; init; }

    /// <summary>The highest protocol version that this agent offers; 0 if it is too old to report it.</summary>
    public int MaxProtocol { get; init; }

    /// <summary>The agents that assigned themselves more than their share as proposers within the last day.</summary>
    public IReadOnlyList<string> ReportedProposers { get; init; } = [];
}
