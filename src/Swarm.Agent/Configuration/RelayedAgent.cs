using System.Globalization;
using System.Net;

namespace Swarm.Agent.Configuration;

/// <summary>An agent that can only dial out, and the port on this agent that relays to it.</summary>
internal readonly record struct RelayedAgent(AgentId Agent, int Port)
{
    /// <summary>Parses <c>NAME:PORT</c>; null if it is malformed.</summary>
    internal static RelayedAgent? Read(string text) =>
        text.Split(':') is [{ } name, { } port]
        && AgentId.TryParse(name, out AgentId agent)
        && int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
        && number is > 0 and <= IPEndPoint.MaxPort
            ? new RelayedAgent(agent, number) : null;
}
