using Microsoft.Extensions.Logging;
using Swarm.Core.Authorisation;
using Swarm.Core.Views;
using Swarm.Plugins;

namespace Swarm.Agent.Configuration;

/// <summary>
/// An agent's configuration: the YAML file, overridden by <c>SWARM_*</c> variables, overridden by flags.
/// </summary>
public sealed record AgentOptions
{
    /// <summary>The agent's name, unique in its swarm and the same across restarts. Default: the host's name.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// The folder for state that must survive a restart. Use a local disk if the agent hosts the log. Default:
    /// <c>$XDG_STATE_HOME/swarm/NAME</c>.
    /// </summary>
    public string State { get; init; } = "";

    /// <summary>
    /// The path of its control socket, which only its owner can open. Default: in the runtime or state folder.
    /// </summary>
    public string Socket { get; init; } = "";

    /// <summary>
    /// The IPv4 or IPv6 address on which the agent accepts TLS connections from peers; '::' is all of both kinds.
    /// Default 127.0.0.1, or all addresses after 'swarm init' or 'swarm join'. Listening beyond loopback requires an
    /// operator's CA ('swarm ca init').
    /// </summary>
    public string Listen { get; init; } = "127.0.0.1";

    /// <summary>
    /// The port for peer connections; 0 picks a free one and reuses it after restarts. Default 7411. 'swarm init' and
    /// 'swarm join' use the next three ports for the log. A port below 1024 needs root, or
    /// <c>AmbientCapabilities=CAP_NET_BIND_SERVICE</c> in a system unit.
    /// </summary>
    public int Port { get; init; } = 7411;

    /// <summary>
    /// The <c>host:port</c> advertised to peers, if a tunnel makes it differ from the listen address. Default: the
    /// listen address. When listening on all addresses: the host's current address after 'swarm init' or 'swarm join',
    /// and otherwise its name.
    /// </summary>
    public string? Advertise { get; init; }

    /// <summary>
    /// The relay agent, as <c>host:port</c>, for an agent that can only dial out. Set <c>advertise</c> to the relay's
    /// host and the port that its <c>relays</c> assigns to this agent. Default: none; peers connect directly.
    /// </summary>
    public string? Through { get; init; }

    /// <summary>
    /// The agents for which this one relays connections, as <c>NAME:PORT</c>; each port is opened on this host. Relayed
    /// traffic is encrypted end to end and crosses this host's network twice. Default: none.
    /// </summary>
    public IReadOnlyList<string> Relays { get; init; } = [];

    /// <summary>
    /// Members of the swarm to join, as <c>host:port</c>; the first that responds is used. Default: none, which founds
    /// a swarm. An agent remembers the members, so it needs this only for its first start.
    /// </summary>
    public IReadOnlyList<string> Join { get; init; } = [];

    /// <summary>
    /// The owner-only file with the shared secret of a swarm that has no operator's CA. It allows enrolment on
    /// loopback. Default: generated in the state folder. To change the secret, stop all agents, replace the file
    /// everywhere and start them again.
    /// </summary>
    public string? SecretFile { get; init; }

    /// <summary>
    /// Whether to run even if a power cut could lose acknowledged broker writes. Default false: the agent refuses to
    /// start and explains how to make them durable.
    /// </summary>
    public bool AcceptDataLoss { get; init; }

    /// <summary>Tags that activities can require with <c>tag:WORD</c>. Default: none.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Names of this host's instruments, each of which one campaign has at a time. Default: none.</summary>
    public IReadOnlyList<string> Instruments { get; init; } = [];

    /// <summary>
    /// Other names for this agent in references and placements, such as <c>B</c> in <c>B://file</c>. Default: none.
    /// </summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>
    /// The total cores available to activities. If it is set, it also limits batch jobs, as do memoryMib and gpus.
    /// Default: all of the host's, and up to 200 batch jobs of any size.
    /// </summary>
    public double Cores { get; init; } = Environment.ProcessorCount;

    /// <summary>The total memory available to activities, in MiB. Default: all of the host's.</summary>
    public long MemoryMib { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20;

    /// <summary>
    /// The number of GPUs available to activities. Default 0. If that is more than the agent's
    /// <c>CUDA_VISIBLE_DEVICES</c> or its equivalent lists, activities share the devices in turn.
    /// </summary>
    public int Gpus { get; init; }

    /// <summary>
    /// The agent's relative speed, which scales expected runtimes: 1 is the reference, 2 is twice as fast. Default 1.
    /// </summary>
    public double Speed { get; init; } = 1;

    /// <summary>
    /// The plugins it offers: names of built-in ones, and paths of a site's own programs and assemblies. Default: all
    /// built-in ones.
    /// </summary>
    public IReadOnlyList<string> Plugins { get; init; } = [];

    /// <summary>
    /// Authorization rules; anything that no rule allows is refused. Default: everything for users in the group
    /// <c>founder</c>, and nothing for others.
    /// </summary>
    public IReadOnlyList<AllowOptions> Allow { get; init; } = [];

    /// <summary>How long running activities may continue when the agent is stopped. Default 30 s.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Consensus and failure detection.</summary>
    public AgreementOptions Agreement { get; init; } = new();

    /// <summary>The language model of the llm scheduling policy. Default: none.</summary>
    public AdviserOptions Adviser { get; init; } = new();

    /// <summary>
    /// The minimum log level: <c>Trace</c>, <c>Debug</c>, <c>Information</c>, <c>Warning</c>, <c>Error</c>,
    /// <c>Critical</c> or <c>None</c>. Default <c>Information</c>. <c>Debug</c> logs a line for every decision and
    /// every step of every activity.
    /// </summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>
    /// The log's format: <c>Text</c>, or <c>Json</c> for one object on each line. Default <c>Text</c>.
    /// </summary>
    public LogFormat LogFormat { get; init; }

    /// <summary>The HTTP listener for Prometheus and health probes. Default: off.</summary>
    public MetricsOptions Metrics { get; init; } = new();

    /// <summary>
    /// A new file in which to record all inputs of the core, for <c>Swarm.Simulation --replay</c>. Recording stops at
    /// 256 MiB. The file contains campaigns and peer messages. Default: none.
    /// </summary>
    public string? Record { get; init; }

    /// <summary>Timeouts of the links to other agents.</summary>
    public PeerOptions Peers { get; init; } = new();

    /// <summary>The location and limits of the replicated log.</summary>
    public PoolOptions Pool { get; init; } = new();

    /// <summary>The embedded broker, used if the swarm has no external one.</summary>
    public BrokerOptions Broker { get; init; } = new();

    /// <summary>Data storage and transfer.</summary>
    public FabricOptions Fabric { get; init; } = new() { Root = "" };

    /// <summary>Access to data outside the swarm.</summary>
    public MoverOptions Movers { get; init; } = new();

    /// <summary>The webhooks that campaigns may call from this agent.</summary>
    public WebhookOptions Webhooks { get; init; } = new();

    /// <summary>How activities are run.</summary>
    public ExecutionOptions Execution { get; init; } = new();

    /// <summary>The workers that lend this agent their cores.</summary>
    public WorkerOptions Workers { get; init; } = new();

    /// <summary>Emulated latency and packet loss, for tests. Default: off.</summary>
    public LabOptions Lab { get; init; } = new();

    internal AgentId Id => AgentId.Parse(Name);

    /// <summary>The address that peers are told, as <c>host:port</c>.</summary>
    internal string Endpoint => Advertise ?? new HostPort(Listen, Port).ToString();

    /// <summary>The <see cref="HomeAddress"/> that <see cref="Advertise"/> follows; null if that is fixed.</summary>
    internal System.Net.IPAddress? Home { get; init; }

    internal IEnumerable<RelayedAgent> Relayed => Relays.Select(RelayedAgent.Read).OfType<RelayedAgent>();

    /// <summary>Whether no setting names <see cref="Cores"/>, so that they do not limit batch jobs.</summary>
    internal bool HasDefaultCores { get; private init; }

    /// <summary>The same options, noting that no setting names <see cref="Cores"/>.</summary>
    public AgentOptions WithDefaultCores() => this with { HasDefaultCores = true };

    internal Capabilities Offer(IReadOnlyList<string> plugins) => new(
        plugins,
        [.. Tags, .. Instruments.Select(name => new InstrumentUse(name).Tag)],
        Aliases,
        new Resources((int)(Cores * 1000), MemoryMib << 20, Gpus),
        Math.Max(1, (int)(Speed * 1000)))
    {
        Allow = Allow.Count > 0 ? new AllowPolicy([.. Allow.Select(one => one.Rule)]) : AllowPolicy.Founders,
    };

    /// <summary>The configuration errors in <see cref="Allow"/>, each naming its key.</summary>
    public IReadOnlyList<string> GetAllowProblems() => [.. Allow.SelectMany((one, i) => one.Problems($"allow.{i}"))];

    internal IEnumerable<string> GetAdvertiseProblems() => Advertise is { } told && HostPort.Read(told) is null
        ? [$"'advertise' is '{Printable.Of(told, 60)}'; write {HostPort.Forms}"] : [];

    /// <summary>The ports that <see cref="Relays"/> opens.</summary>
    public IEnumerable<int> GetRelayPorts() => Relayed.Select(one => one.Port);

    /// <summary>The configuration errors in <see cref="Relays"/> and <see cref="Through"/>.</summary>
    public IReadOnlyList<string> GetRelayProblems() =>
    [
        .. Relays.Where(one => RelayedAgent.Read(one) is null)
            .Select(one => $"'relays' has '{Printable.Of(one, 60)}'; write NAME:PORT"),
        .. Through is not null && Advertise is null
            ? new[] { "'through' needs 'advertise': the relay's host, and the port that it assigns to this agent" }
            : [],
    ];
}
