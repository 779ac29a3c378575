using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.World;

/// <summary>
/// Changes the scheduling policy while work runs, also with replayed and unauthorised requests. Every process appends
/// random advice from its own, possibly stale state, so only the replicated rules keep it to the adviser's.
/// </summary>
internal sealed class SimPolicies(SimWorld world, Rng rng)
{
    private const long StepMicros = 250_000;
    private const long EndMicros = 40_000_000;

    private static readonly string[] s_names = ["weighted", "weighted", "llm", "llm", "bandit", "bandit", "fcfs", "x"];

    /// <summary>Acts now, and again after a while.</summary>
    internal void Step()
    {
        SimProcess[] up =
        [
            .. world.Agents.SelectMany(agent => agent.Processes)
                .Where(process => process.IsUp && process.Self != default),
        ];
        foreach (SimProcess process in up.Where(process => process.Core.Queries.Policy.Settings.Name == "llm"))
        {
            world.EventLog.Append(process.Agent, Advise(process.Core.Queries), _ => { });
        }

        if (up.Length > 0 && rng.Below(6) == 0)
        {
            world.EventLog.Append(up[rng.Below(up.Length)].Agent, Change(), _ => { });
        }

        if (world.Clock.Now < EndMicros)
        {
            world.Clock.After(StepMicros, Step);
        }
    }

    private LogEntry.PolicyChanged Change()
    {
        int Weight() => (int)rng.Below(3) * 1000;
        PolicySettings settings = new(s_names[rng.Below(s_names.Length)])
        {
            Weights = new ObjectiveWeights(Weight(), Weight(), Weight(), Weight(), Weight()),
            Objectives = "anything",
            Adviser = world.Agents[(int)rng.Below(world.Agents.Count)].Id,
        };
        return new LogEntry.PolicyChanged(settings)
        {
            Requester = new Requester(
                rng.Below(8) == 0 ? new CampaignOwner("user", []) : CampaignOwner.Local,
                1 + (rng.Below(8) == 0 ? rng.Below(1 + world.Clock.Now) : world.Clock.Now)),
        };
    }

    // It also names activities that are not ready, that do not exist, and the same one twice.
    private LogEntry.QueueAdvised Advise(CoreQueries queries)
    {
        ulong revision = queries.Policy.LastChange.Revision;
        Advice[] decisions =
        [
            .. from id in queries.Campaigns.Take(4)
               from _ in Enumerable.Range(0, Advice.MaxPerAnswer / 4)
               let activity = new ActivityId(id, (int)rng.Below(queries.Find(id)!.Graph.Activities.Count + 2))
               select new Advice(activity, (AdviceAction)rng.Below(3), "by chance"),
        ];
        return rng.Below(6) == 0 ? new(revision, [], "no answer") : new(revision, decisions, "");
    }
}
