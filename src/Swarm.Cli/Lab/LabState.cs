using Swarm.Cli.Agent;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Lab;

/// <summary>The on-disk state of this machine's lab: its agents and its message loss rules.</summary>
internal sealed class LabState
{
    private readonly AgentLocator _locator;
    private readonly string _folder;
    private readonly string _agents;

    internal LabState(AgentLocator locator)
    {
        _locator = locator;

        // The leading dot keeps it distinct from any agent's name.
        _folder = Path.Combine(locator.StateRoot, ".lab");
        _agents = Path.Combine(_folder, "agents");
        Losses = Path.Combine(_folder, "losses");
    }

    /// <summary>The file with the message loss rules.</summary>
    internal string Losses { get; }

    /// <summary>The agents, starting with the one that runs the broker; empty if there is no lab.</summary>
    internal IReadOnlyList<string> Agents => File.Exists(_agents) ? File.ReadAllLines(_agents) : [];

    /// <summary>Records the agents before they are started.</summary>
    /// <exception cref="HostConfigurationException">
    /// A lab, or an agent with one of the names, already exists.
    /// </exception>
    internal void Create(IReadOnlyList<string> agents)
    {
        if (Agents.Count > 0)
        {
            throw new HostConfigurationException(
                $"A lab of {Agents.Count} agents already exists on this machine. Stop it with 'swarm lab stop'.");
        }

        if (agents.FirstOrDefault(name => Directory.Exists(_locator.StateFolderOf(name))) is { } taken)
        {
            throw new HostConfigurationException(
                $"There is an agent '{taken}' on this machine that is not part of a lab. Give the lab a state folder "
                + "of its own with XDG_STATE_HOME, or rename the sites.");
        }

        OwnerOnly.CreateFolder(_folder);
        File.WriteAllText(Losses, "# FROM TO PERCENT: agents, sites or *; the last matching line applies\n");
        File.WriteAllLines(_agents, agents);
    }

    /// <summary>Deletes the lab and its agents' state.</summary>
    /// <exception cref="HostConfigurationException">An agent is still running.</exception>
    internal void Delete()
    {
        if (Agents.FirstOrDefault(name => PidFile.Read(_locator.StateFolderOf(name))?.IsAlive() == true) is { } alive)
        {
            throw new HostConfigurationException(
                $"Agent '{alive}' is still running, so nothing was removed. Try 'swarm lab stop' again.");
        }

        foreach (string state in Agents.Where(name => AgentId.TryParse(name, out _)).Select(_locator.StateFolderOf)
            .Where(Directory.Exists))
        {
            Directory.Delete(state, recursive: true);
        }

        Directory.Delete(_folder, recursive: true);
    }
}
