using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>The sites of the agents and the broker, and the latencies between them.</summary>
internal sealed class SimMap
{
    private const int LocalRacks = 3;

    private readonly int[] _sites;

    private SimMap(bool isWide, int[] sites)
    {
        IsWide = isWide;
        _sites = sites;
        ExtraBrokerMicros = new long[sites.Length];
    }

    /// <summary>The delay that faults add between each agent and the broker, in each direction.</summary>
    internal long[] ExtraBrokerMicros { get; }

    private Func<int, int, long> SiteMicros { get; init; } = FabricSites.LatencyMicros;

    private int BrokerSite { get; init; }

    /// <summary>Whether the agents are spread over distant sites.</summary>
    internal bool IsWide { get; }

    /// <summary>How many agents there are.</summary>
    internal int Agents => _sites.Length;

    /// <summary>Places agents: in three racks of one room, or at some of the FABRIC sites.</summary>
    internal static SimMap Draw(Rng rng, int agents, bool isWide)
    {
        int[] sites = new int[agents];
        int known = isWide ? 2 + (int)rng.Below(FabricSites.Names.Count - 2) : LocalRacks;
        for (int i = 0; i < agents; i++)
        {
            sites[i] = (int)rng.Below(known);
        }

        return new SimMap(isWide, sites);
    }

    /// <summary>Places as many agents at each FABRIC site.</summary>
    internal static SimMap AtAllSites(int agents) =>
        new(true, [.. Enumerable.Range(0, agents).Select(agent => agent % FabricSites.Names.Count)]);

    /// <summary>Places agents at given sites, and the broker with the first agent.</summary>
    internal static SimMap Of(int[] sites, Func<int, int, long> latencyMicros) =>
        new(true, sites) { SiteMicros = latencyMicros, BrokerSite = sites[0] };

    /// <summary>The site of an agent.</summary>
    internal int SiteOf(int agent) => _sites[agent];

    /// <summary>How long one message takes from one agent to another.</summary>
    internal long LatencyMicros(int from, int to, Rng rng) => Between(_sites[from], _sites[to], rng);

    /// <summary>The same without jitter.</summary>
    internal long LeastMicros(int from, int to) => 50 + (IsWide ? SiteMicros(_sites[from], _sites[to]) : 0);

    /// <summary>How long one message takes from an agent to the broker, or back.</summary>
    internal long BrokerMicros(int agent, Rng rng) =>
        Between(_sites[agent], BrokerSite, rng) + ExtraBrokerMicros[agent];

    private long Between(int from, int to, Rng rng)
    {
        long latency = IsWide ? SiteMicros(from, to) : 0;
        return latency + 50 + rng.Below(450 + latency / 20);
    }
}
