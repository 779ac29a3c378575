using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>Faults of the broker and of connections to it.</summary>
public static class BrokerFaults
{
    /// <summary>The broker is unreachable.</summary>
    public sealed record Outage(long AtMicros, long ForMicros) : Fault(AtMicros, ForMicros)
    {
        internal override bool AffectsBroker => true;

        internal override void Begin(SimWorld world) => world.EventLog.Outages++;

        internal override void End(SimWorld world)
        {
            world.EventLog.Outages--;
            world.ResumeReading();
        }
    }

    /// <summary>One agent reaches its peers but not the broker.</summary>
    public sealed record BrokerCut(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override IEnumerable<SimAgent> Affected(SimWorld world) => [world.Agents[Agent]];

        internal override void Begin(SimWorld world) => world.Agents[Agent].BrokerCuts++;

        internal override void End(SimWorld world)
        {
            world.Agents[Agent].BrokerCuts--;
            world.ResumeReading();
        }
    }

    /// <summary>One agent can read the log and talk to its peers, but cannot append.</summary>
    public sealed record Mute(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override IEnumerable<SimAgent> Affected(SimWorld world) => [world.Agents[Agent]];

        internal override void Begin(SimWorld world) => world.Agents[Agent].Mutes++;

        internal override void End(SimWorld world) => world.Agents[Agent].Mutes--;
    }

    /// <summary>
    /// The first agent to get a run after all have joined can never append again, but still answers probes. A
    /// single-agent swarm cannot progress then.
    /// </summary>
    public sealed record MuteFirstRunner(long AtMicros, long ForMicros) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.MutesFirstRunner = true;

        internal override void End(SimWorld world) => world.Monitor.Trace("the mute agent stays mute");
    }

    /// <summary>One agent reads the log much later than the others.</summary>
    public sealed record ReadLag(long AtMicros, long ForMicros, int Agent, long LagMicros)
        : Fault(AtMicros, ForMicros)
    {
        internal override IEnumerable<SimAgent> Affected(SimWorld world) => [world.Agents[Agent]];

        internal override void Begin(SimWorld world) => world.Agents[Agent].ReadLagMicros += LagMicros;

        internal override void End(SimWorld world) => world.Agents[Agent].ReadLagMicros -= LagMicros;
    }

    /// <summary>The broker's disk is slow: appends take long, and overtake each other.</summary>
    public sealed record SlowAppends(long AtMicros, long ForMicros, long ExtraMicros) : Fault(AtMicros, ForMicros)
    {
        internal override bool AffectsBroker => true;

        internal override void Begin(SimWorld world) => world.EventLog.SlowMicros += ExtraMicros;

        internal override void End(SimWorld world) => world.EventLog.SlowMicros -= ExtraMicros;
    }

    /// <summary>Appends time out: they are stored without an acknowledgement, stored late, or dropped.</summary>
    public sealed record UnknownAppends(long AtMicros, long ForMicros, int Permille) : Fault(AtMicros, ForMicros)
    {
        internal override bool AffectsBroker => true;

        internal override void Begin(SimWorld world) => world.EventLog.UnknownPermille += Permille;

        internal override void End(SimWorld world) => world.EventLog.UnknownPermille -= Permille;
    }

    /// <summary>The broker's timestamps jump back and forth.</summary>
    public sealed record BrokerClock(long AtMicros, long ForMicros, long LagMicros) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.EventLog.ClockLagMicros += LagMicros;

        internal override void End(SimWorld world) => world.EventLog.ClockLagMicros -= LagMicros;
    }

    /// <summary>One agent appends again, under its own name, what others appended before.</summary>
    public sealed record Parrot(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private const long EveryMicros = 250_000;

        internal override void Begin(SimWorld world)
        {
            world.Agents[Agent].IsByzantine = true;
            Repeat(world, SimWorld.Stream((ulong)AtMicros, (ulong)Agent));
        }

        internal override void End(SimWorld world) => world.Monitor.Trace($"agent-{Agent} stops replaying entries");

        private void Repeat(SimWorld world, Rng rng)
        {
            SimAgent agent = world.Agents[Agent];
            if (world.Clock.Now >= EndMicros)
            {
                return;
            }

            if (agent.IsUp && world.EventLog.Entries.Count > 0)
            {
                LogEntry entry = world.EventLog.Entries[(int)rng.Below(world.EventLog.Entries.Count)].Event;
                bool isHarmless = entry is not (LogEntry.Joining or LogEntry.CampaignCanceled
                    or LogEntry.CampaignRetried or LogEntry.LossClaimed or LogEntry.Leaving);
                if (isHarmless)
                {
                    world.EventLog.Append(agent, entry, _ => { });
                }
            }

            world.Clock.After(EveryMicros, () => Repeat(world, rng));
        }
    }

    /// <summary>One agent appends forged decisions, views and results.</summary>
    public sealed record Forgery(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private const long EveryMicros = 200_000;

        internal override void Begin(SimWorld world)
        {
            world.Agents[Agent].IsByzantine = true;
            Forge(world, new EntryForger(world, SimWorld.Stream((ulong)AtMicros, (ulong)Agent)));
        }

        internal override void End(SimWorld world) => world.Monitor.Trace($"agent-{Agent} stops forging entries");

        private void Forge(SimWorld world, EntryForger forger)
        {
            SimAgent agent = world.Agents[Agent];
            if (world.Clock.Now < EndMicros)
            {
                if (agent.IsUp && forger.Make(agent.Process!) is { } entry)
                {
                    world.EventLog.Append(agent, entry, _ => { });
                }

                world.Clock.After(EveryMicros, () => Forge(world, forger));
            }
        }
    }
}
