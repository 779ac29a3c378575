using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>What a <see cref="LossCase"/> gave.</summary>
/// <param name="State">The campaign's final state.</param>
/// <param name="Seconds">The time from when the outputs were needed until then.</param>
/// <param name="Repeated">How many activities of the chains succeeded again.</param>
public sealed record LossRun(ActivityState State, double Seconds, int Repeated)
{
    private const long StepMicros = 100_000;
    private const long AbsenceMicros = 20_000_000;
    private const long LongestMicros = 3_600_000_000;

    /// <summary>Simulates a case under all checkers.</summary>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static LossRun Of(LossCase loss, ulong seed, int protocol)
    {
        Capabilities offer = new(["noop"], [], [], new Resources(2000), 1000);
        LogEntry.CampaignSubmitted submitted = new(GraphOf(loss), Digest.Of([1]));
        Simulator simulator = new(seed, new SimOptions
        {
            Scale = new SimScale(loss.Agents, loss.Agents, 1, 1, 0),
            Scenario = new Scenario(loss.Name, [.. Enumerable.Repeat(offer, loss.Agents)], [(2, submitted)]),
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });
        SimWorld world = simulator.World;
        (SimAgent holder, int made) = (world.Agents[1], 0);
        world.Runs.Witness = (_, order, outcome) =>
            made += outcome is ActivityOutcome.Succeeded && order.Spec.Outputs.Count > 0 ? 1 : 0;
        world.Begin();
        simulator.Rest(Scenario.StartMicros);
        TellOthers(OperatorCommand.Drain);
        RestUntil(campaign => campaign.Count(ActivityState.Completed) == loss.Chains * loss.Depth);
        world.TakeDown(holder);
        if (loss.LosesDisk)
        {
            holder.Holds.Clear();
        }

        if (loss.BackAfterSeconds is { } seconds)
        {
            long micros = loss.LosesDisk ? 0 : AbsenceMicros + (seconds * 1_000_000L);
            world.Clock.After(micros, () => world.BringBack(holder));
        }

        simulator.Rest(AbsenceMicros);
        TellOthers(OperatorCommand.Resume);
        long start = world.Clock.Now;
        ActivityState state = RestUntil(campaign => campaign.State.IsFinal()).State;
        return new LossRun(state, (world.Clock.Now - start) / 1e6, made - (loss.Chains * loss.Depth));

        void TellOthers(OperatorCommand command)
        {
            foreach (SimAgent agent in world.Agents.Where(agent => agent != holder))
            {
                agent.Process!.Post(new AgentInput.Operator(command));
            }
        }

        CampaignQueries RestUntil(Func<CampaignQueries, bool> condition)
        {
            while (world.Clock.Now < LongestMicros)
            {
                if (world.Agents[0].Process!.Core.Queries.Find(submitted.Graph.Id) is { } found && condition(found))
                {
                    return found;
                }

                simulator.Rest(StepMicros);
            }

            throw world.Monitor.Violation($"{loss.Name}: the campaign does not end");
        }
    }

    // The gate waits for the first agent, which is drained until the holder has died.
    private static CampaignGraph GraphOf(LossCase loss)
    {
        ActivitySpec instant = new() { Name = "gate", Plugin = "noop", TimeLimit = TimeSpan.FromMinutes(5) };
        IEnumerable<int> chains = Enumerable.Range(0, loss.Chains);
        IEnumerable<ActivitySpec> steps =
            from chain in chains
            from step in Enumerable.Range(0, loss.Depth)
            select instant with
            {
                Name = $"c{chain}-{step}",
                Inputs = step == 0 ? [] : [InputOf(chain, step - 1)],
                Outputs = [new DataRef.Relative("x")],
                ExpectedTime = TimeSpan.FromSeconds(loss.Seconds),
            };
        ActivitySpec gather = instant with
        {
            Name = "gather",
            After = ["gate"],
            Inputs = [.. chains.Select(chain => InputOf(chain, loss.Depth - 1))],
        };
        ActivitySpec gate = instant with { Placement = Placement.Parse("agent-0") };
        return CampaignGraph.Create(CampaignId.Parse("c"), "c", [.. steps, gate, gather], []);

        static ActivityInput InputOf(int chain, int step) =>
            new(new DataRef.Output($"c{chain}-{step}", "x"), $"in{chain}");
    }
}
