using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Membership;

/// <summary>Checks that no member is removed when a partition heals that had separated all members.</summary>
public static class HealingCommand
{
    private const int Agents = 20;
    private const long PartitionMicros = 50_000_000;
    private const long RecoveryMicros = 15_000_000;

    /// <summary>Counts the views from the start of such a partition until well after its end.</summary>
    public static int CountViews(ulong seed)
    {
        MembershipScenario scenario = new(seed, Agents);
        scenario.Start(..);
        scenario.Settle();
        scenario.Isolate(..);
        scenario.Rest(PartitionMicros);
        scenario.Reconnect(..);
        scenario.Rest(RecoveryMicros);
        return scenario.Settle();
    }

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        ulong seeds = (ulong)Arguments.Parse(args, [], ["--seeds"]).Number("--seeds", 3);
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            if (CountViews(seed) is > 0 and var views)
            {
                write($"seed {seed}: healthy members were removed, in {views} views");
                return 1;
            }
        }

        write($"{seeds} seeds: no member was removed");
        return 0;
    }
}
