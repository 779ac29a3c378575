using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Membership;

/// <summary>Runs the <see cref="RerouteCases"/> and the <see cref="GossipCases"/>.</summary>
public static class NetworkCommand
{
    /// <summary>The cases by name. Each takes a seed, and throws a <see cref="SimulationException"/>.</summary>
    public static IReadOnlyDictionary<string, Action<ulong>> Cases { get; } = new Dictionary<string, Action<ulong>>
    {
        ["deaf_joiner"] = RerouteCases.DeafJoiner,
        ["broken_link"] = RerouteCases.BrokenLink,
        ["firewalls"] = RerouteCases.Firewalls,
        ["dead_forwarder"] = RerouteCases.DeadForwarder,
        ["no_reruns"] = RerouteCases.NoReruns,
        ["no_path"] = RerouteCases.NoPath,
        ["only_the_log"] = RerouteCases.OnlyTheLog,
        ["ring_repair"] = RerouteCases.RingRepair,
        ["few_messages"] = GossipCases.FewMessages,
        ["dropped_gossip"] = GossipCases.Dropped,
        ["forged_gossip"] = GossipCases.Forged,
        ["replayed_gossip"] = GossipCases.Replayed,
        ["unheard_report"] = GossipCases.UnheardReport,
    };

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, [], ["--only", "--seeds"]);
        ulong seeds = (ulong)arguments.Number("--seeds", 3);
        string only = arguments.Text("--only", "");
        if (only.Length > 0 && !Cases.ContainsKey(only))
        {
            throw new ArgumentException($"'{only}' is not a case; choose from {string.Join(' ', Cases.Keys)}");
        }

        int code = 0;
        foreach ((string name, Action<ulong> play) in Cases.Where(one => only.Length == 0 || one.Key == only))
        {
            write(name);
            try
            {
                for (ulong seed = 1; seed <= seeds; seed++)
                {
                    play(seed);
                }
            }
            catch (SimulationException violation)
            {
                write(violation.Message);
                code = 1;
            }
        }

        return code;
    }
}
