using Swarm.Core.Primitives;

namespace Swarm.Simulation.Scheduling;

/// <summary>Agents with their cores, speeds and links.</summary>
/// <param name="Name">What it is called.</param>
/// <param name="Agents">The agents, in order of names.</param>
/// <param name="LatencyMicros">How long a message goes from one to another.</param>
public sealed record Fleet(string Name, IReadOnlyList<FleetAgent> Agents, long LatencyMicros)
{
    private const long LanBytesPerSecond = 100_000_000;
    private const long LanLatencyMicros = 250;

    /// <summary>All cores together, weighed by their speed: how many cores of speed 1 that is.</summary>
    public double Capacity => Agents.Sum(agent => agent.Cores * agent.SpeedPermille / 1000.0);

    /// <summary>Agents that are all alike.</summary>
    public static Fleet Equal(int agents, int cores) => new(
        "equal",
        [.. Names(agents).Select(name => new FleetAgent(name, cores, 1000, LanBytesPerSecond, LanBytesPerSecond))],
        LanLatencyMicros);

    /// <summary>Agents of different sizes and speeds with equal links.</summary>
    public static Fleet Mixed(int agents, ulong seed)
    {
        (int Cores, int Speed)[] kinds = [(2, 700), (2, 1000), (4, 1000), (4, 1500), (8, 1000), (16, 2000)];
        Rng rng = new(seed);
        return new Fleet(
            "mixed",
            [
                .. Names(agents).Select((name, i) =>
                {
                    (int cores, int speed) = kinds[i < kinds.Length ? i : (int)rng.Below(kinds.Length)];
                    return new FleetAgent(name, cores, speed, LanBytesPerSecond, LanBytesPerSecond);
                }),
            ],
            LanLatencyMicros);
    }

    /// <summary>The same with links that differ a hundredfold.</summary>
    public static Fleet Skewed(int agents, ulong seed)
    {
        long[] links = [5_000_000, 20_000_000, 100_000_000, 500_000_000];
        Fleet mixed = Mixed(agents, seed);
        return mixed with
        {
            Name = "skewed",
            Agents =
            [
                .. mixed.Agents.Select((agent, i) => agent with
                {
                    UpBytesPerSecond = links[i % links.Length],
                    DownBytesPerSecond = links[(i + i / links.Length) % links.Length],
                }),
            ],
        };
    }

    /// <summary>The same fleet in which every so many agents let all runs fail at once.</summary>
    public Fleet WithFailing(int everyNth) => this with
    {
        Agents = [.. Agents.Select((agent, i) => agent with { FailsFast = i % everyNth == everyNth - 1 })],
    };

    /// <summary>The place of an agent.</summary>
    public int IndexOf(AgentId agent)
    {
        int at = 0;
        while (Agents[at].Id != agent)
        {
            at++;
        }

        return at;
    }

    /// <summary>How fast data goes from one agent to another.</summary>
    public long BytesPerSecond(int from, int to) =>
        Math.Min(Agents[from].UpBytesPerSecond, Agents[to].DownBytesPerSecond);

    private static IEnumerable<AgentId> Names(int agents) =>
        Enumerable.Range(0, agents).Select(i => AgentId.Parse($"agent-{i:D3}"));
}
