using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Membership;

/// <summary>Checks that joiners continue a swarm whose members are all gone, and no other swarm.</summary>
public static class TakeoverCommand
{
    private const long FirewallMicros = 120_000_000;

    /// <summary>The founder leaves, all other members die, and then the founder and new agents start.</summary>
    /// <returns>The time until those are the members.</returns>
    public static long ContinueAbandoned(ulong seed, int dead, int newcomers)
    {
        Range others = 1..(1 + dead);
        MembershipScenario scenario = new(seed, 1 + dead + newcomers);
        scenario.Start(..others.End);
        scenario.Settle();
        scenario.Leave(..1);
        scenario.Settle();
        scenario.End(..1);
        scenario.Kill(others);

        scenario.Revive(..1);
        scenario.Start(others.End..);
        scenario.Settle();
        long tookMicros = scenario.TookMicros;

        scenario.Revive(others);
        scenario.Settle();
        return tookMicros;
    }

    /// <summary>A joiner reaches the broker and none of three healthy members, for two minutes.</summary>
    /// <returns>The number of views and of loss claims in that time.</returns>
    public static (int Views, int Claims) JoinBehindFirewall(ulong seed)
    {
        MembershipScenario scenario = new(seed, 4);
        scenario.Start(..3);
        scenario.Settle();
        scenario.StartPartlyReachable(3, ..3);
        scenario.Rest(FirewallMicros);
        return (scenario.Settle(), scenario.LossClaims);
    }

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        ulong seeds = (ulong)Arguments.Parse(args, [], ["--seeds"]).Number("--seeds", 3);
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            if (ProblemOf(seed) is { } problem)
            {
                write(problem);
                return 1;
            }
        }

        write($"{seeds} seeds: only abandoned swarms were taken over");
        return 0;
    }

    private static string? ProblemOf(ulong seed)
    {
        try
        {
            ContinueAbandoned(seed, dead: 1 + (int)(seed % 4), newcomers: (int)(seed % 3));
            return JoinBehindFirewall(seed).Views is > 0 and var views
                ? $"seed {seed}: an unreachable joiner caused {views} views" : null;
        }
        catch (SimulationException violation)
        {
            return violation.Message;
        }
    }
}
