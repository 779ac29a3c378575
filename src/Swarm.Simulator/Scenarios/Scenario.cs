using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Scenarios;

/// <summary>A scheduling situation without faults, and what a user expects of it.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Agents">What agent-0, agent-1 and so on offer.</param>
/// <param name="Campaigns">The campaigns, and when each is submitted after the swarm has formed, in seconds.</param>
internal sealed record Scenario(
    string Name,
    IReadOnlyList<Capabilities> Agents,
    IReadOnlyList<(double AtSeconds, LogEntry.CampaignSubmitted Entry)> Campaigns)
{
    /// <summary>When the swarm has formed.</summary>
    internal const long StartMicros = 6_000_000;

    /// <summary>Sets up the files at agents.</summary>
    internal Action<SimFiles> Files { get; init; } = _ => { };

    /// <summary>The run time and peak memory of the activities that declare neither.</summary>
    internal Func<ActivitySpec, (long Micros, long PeakMemoryBytes)> Undeclared { get; init; } = _ => default;

    /// <summary>What must hold at the end, given the runs by activity name.</summary>
    internal IReadOnlyList<(string What, Func<IReadOnlyDictionary<string, ScenarioTimes>, bool> Holds)> Expects
    {
        get;
        init;
    } = [];

    /// <summary>Puts its files and campaigns into a world.</summary>
    internal void SetUp(SimWorld world)
    {
        Files(world.Runs.Files);
        world.Runs.Undeclared = Undeclared;
        foreach ((double atSeconds, LogEntry.CampaignSubmitted entry) in Campaigns)
        {
            world.User.Plan(entry, StartMicros + (long)(atSeconds * 1e6));
        }
    }
}
