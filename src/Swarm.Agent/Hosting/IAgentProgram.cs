using Swarm.Agent.Configuration;

namespace Swarm.Agent.Hosting;

/// <summary>The program of an agent that has a process to itself, and whose work can outlive that process.</summary>
public interface IAgentProgram
{
    /// <summary>The words that start the running release.</summary>
    IReadOnlyList<string> Command { get; }

    /// <summary>Whether SIGTERM has told the process to stop, as a shutdown or a service manager does.</summary>
    bool IsTerminated { get; }

    /// <summary>Why the installed release could not take over with today's configuration; null if it could.</summary>
    Task<string?> GetRestartErrorAsync(AgentOptions running, CancellationToken cancellationToken);

    /// <summary>Replaces the process by the installed release. It returns only if that fails.</summary>
    Exception Replace();
}
