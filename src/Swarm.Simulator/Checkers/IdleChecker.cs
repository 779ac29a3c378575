using Swarm.Core.Queries;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Finds idle capacity beside ready work, in a run without faults: an agent had room for a waiting activity for more
/// than a second, and would have finished it sooner than it was finished. It judges by true sizes, run times and
/// memory.
/// </summary>
/// <remarks>
/// An activity behind a full limit is exempt. So is an agent at which an activity that does not fit yet is waiting: it
/// may hold a reservation.
/// </remarks>
internal sealed class IdleChecker(SimWorld world)
{
    private const long ToleratedMicros = 1_000_000;

    private readonly Dictionary<ActivityId, (long EndMicros, AgentId Agent)> _couldEnd = [];
    private Dictionary<(AgentId, ActivityId), long> _idleSince = [];

    /// <summary>Samples the state of the log. It must be called several times a second.</summary>
    internal string? Check(CoreQueries queries)
    {
        List<(ActivityId Id, ActivitySpec Spec)> waiting = [];
        Dictionary<AgentId, Resources> free =
            world.Agents.ToDictionary(one => one.Id, one => one.Capabilities.Resources);
        foreach (CampaignQueries campaign in queries.Campaigns.Select(id => queries.Find(id)!))
        {
            for (int i = 0; i < campaign.Graph.Activities.Count; i++)
            {
                (ActivityId id, ActivitySpec spec) = (new(campaign.Graph.Id, i), campaign.Graph.Activities[i]);
                ActivitySnapshot activity = campaign.Activity(i);
                if (activity.State.IsOpen())
                {
                    free[activity.Agent!.Value] = free[activity.Agent.Value].Minus(spec.Resources);
                }
                else if (activity.State == ActivityState.Queued
                    && world.Monitor.Limits.FullLimit(campaign.Owner.Name, spec) is null)
                {
                    waiting.Add((id, spec));
                }

                if (!activity.State.IsFinal() && _couldEnd.TryGetValue(id, out (long EndMicros, AgentId Agent) could)
                    && world.Clock.Now > could.EndMicros)
                {
                    return $"{could.Agent} idled for more than a second while '{spec.Name}' waited, and would have "
                        + "finished it by now";
                }
            }
        }

        NoteIdle(waiting, free);
        return null;
    }

    private void NoteIdle(List<(ActivityId Id, ActivitySpec Spec)> waiting, Dictionary<AgentId, Resources> free)
    {
        long now = world.Clock.Now;
        Dictionary<(AgentId, ActivityId), long> idleSince = [];
        foreach (SimAgent agent in world.Agents)
        {
            (ActivityId Id, ActivitySpec Spec)[] runnable =
                [.. waiting.Where(one => agent.Capabilities.CanRun(agent.Id, one.Spec)
                    && world.Runs.Undeclared(one.Spec).PeakMemoryBytes <= agent.Capabilities.Resources.MemoryBytes)];
            bool mayReserve = runnable.Any(one => !one.Spec.Resources.FitsIn(free[agent.Id]));
            foreach ((ActivityId id, ActivitySpec spec) in mayReserve ? [] : runnable)
            {
                long since = idleSince[(agent.Id, id)] = _idleSince.GetValueOrDefault((agent.Id, id), now);
                long run = world.Runs.TrueMicros(spec) * 1000 / agent.Capabilities.SpeedPermille;
                long end = now + world.Runs.Files.MoveMicros(agent, spec) + run;
                if (now - since > ToleratedMicros
                    && (!_couldEnd.TryGetValue(id, out (long EndMicros, AgentId) known) || end < known.EndMicros))
                {
                    _couldEnd[id] = (end, agent.Id);
                }
            }
        }

        _idleSince = idleSince;
    }
}
