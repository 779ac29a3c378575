using Swarm.Core.Primitives;

namespace Swarm.Simulation.Scheduling;

/// <summary>The agents of a scheduling study.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Agents">The agents, ordered by name.</param>
/// <param name="LatencyMicros">The one-way latency between agents.</param>
public sealed record Fleet(string Name, IReadOnlyList<FleetAgent> Agents, long LatencyMicros)
{
    private const long LanBytesPerSecond = 100_000_000;
    private const long LanLatencyMicros = 250;

    /// <summary>The total capacity in cores of speed 1.</summary>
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

    /// <summary>A copy in which every nth agent fails all runs at once.</summary>
    public Fleet WithFailing(int everyNth) => this with
    {
        Agents = [.. Agents.Select((agent, i) => agent with { FailsFast = i % everyNth == everyNth - 1 })],
    };

    /// <summary>The index of an agent.</summary>
    public int IndexOf(AgentId agent)
    {
        int at = 0;
        while (Agents[at].Id != agent)
        {
            at++;
        }

        return at;
    }

    /// <summary>The bandwidth from one agent to another.</summary>
    public long BytesPerSecond(int from, int to) =>
        Math.Min(Agents[from].UpBytesPerSecond, Agents[to].DownBytesPerSecond);

    private static IEnumerable<AgentId> Names(int agents) =>
        Enumerable.Range(0, agents).Select(i => AgentId.Parse($"agent-{i:D3}"));
}
