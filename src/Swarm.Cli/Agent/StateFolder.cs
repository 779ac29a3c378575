using Swarm.Agent.Configuration;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>An agent's state folder, which must be private, writable and used by one agent at a time.</summary>
internal static class StateFolder
{
    /// <summary>Whether an agent knows no swarm to join, so that it runs the broker itself.</summary>
    internal static bool IsOfFounder(AgentOptions options) =>
        options is { Join.Count: 0, Pool.Url: null } && !File.Exists(Path.Combine(options.State, "seeds"));

    /// <summary>Creates and checks the folder.</summary>
    /// <exception cref="HostConfigurationException">It cannot be used; the message names the remedy.</exception>
    internal static void Prepare(string folder)
    {
        try
        {
            OwnerOnly.CreateFolder(folder);
            string probe = Path.Combine(folder, $".probe-{Environment.ProcessId}");
            File.WriteAllBytes(probe, [1]);
            File.Delete(probe);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"The state folder '{folder}' cannot be written: {refused.Message} "
                + "Choose another with --state DIR.",
                refused);
        }
    }

    /// <summary>Locks the folder until the result is disposed.</summary>
    /// <exception cref="HostConfigurationException">Another process holds the lock.</exception>
    internal static FileStream Lock(string folder, string name)
    {
        try
        {
            return new FileStream(
                Path.Combine(folder, "agent.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException taken) when (LeaseRecord.Read(folder) is { } other && other.Host != Environment.MachineName)
        {
            throw new HostConfigurationException(
                $"Agent '{name}' is already running on the host {Printable.Of(other.Host)}. Log in there to use it or "
                + "to stop it, or give this one another --name.",
                taken);
        }
        catch (IOException taken)
        {
            string process = PidFile.Read(folder) is { } pid && pid.IsAlive() ? $" as process {pid.ProcessId}" : "";
            throw new HostConfigurationException(
                $"Agent '{name}' is already running{process}. Check it with 'swarm agent status {name}', stop it with "
                + $"'swarm agent stop {name}', or give this one another --name.",
                taken);
        }
    }
}
