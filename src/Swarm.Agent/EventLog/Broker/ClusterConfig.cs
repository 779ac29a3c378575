using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>What makes a server a member of the cluster. A change of any field makes the server reload.</summary>
/// <param name="Server">The name by which Raft knows the server.</param>
/// <param name="RoutePort">The port for the other servers.</param>
/// <param name="Routes">The quoted URLs of all servers, separated by commas.</param>
/// <param name="Pins">The quoted key pins of their agents, separated by commas.</param>
/// <param name="Admin">The user of the account that owns the log.</param>
/// <param name="System">The user of the system account.</param>
/// <param name="IsOpen">Whether agents may connect.</param>
internal sealed record ClusterConfig(
    string Server, int RoutePort, string Routes, string Pins, LocalCertificate Admin, LocalCertificate System,
    bool IsOpen);
