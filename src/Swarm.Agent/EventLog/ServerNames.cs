namespace Swarm.Agent.EventLog;

/// <summary>
/// The names of the cluster's servers. Raft knows a server by its name, so an empty store under an old name would vote
/// as if it had never acknowledged an entry. A rebuilt replica therefore gets a new one.
/// </summary>
internal static class ServerNames
{
    internal static string OfRebuilt(string agent, long sinceMicros) => $"{agent}@{sinceMicros}";

    /// <summary>The agent that runs a server; the name itself for a server of an external cluster.</summary>
    internal static string AgentOf(string server) =>
        server.Split('@') is [var agent, var since] && long.TryParse(since, out _) ? agent : server;
}
