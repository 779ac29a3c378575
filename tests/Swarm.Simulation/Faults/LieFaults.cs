using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Lies;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Faults;

/// <summary>Byzantine faults.</summary>
public static class LieFaults
{
    /// <summary>An agent is Byzantine for a while. Messages already sent stay in flight.</summary>
    public abstract record Lie(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private ILie? _lie;

        internal override void Begin(SimWorld world)
        {
            _lie = Make(new Pen(world));
            world.Agents[Agent].IsLiar = true;
            world.Agents[Agent].Lies.Add(_lie);
        }

        internal override void End(SimWorld world) => world.Agents[Agent].Lies.Remove(_lie!);

        private protected abstract ILie Make(Pen pen);
    }

    /// <summary>It bids zero cost for everything.</summary>
    public sealed record LyingBids(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new ZeroBids();
    }

    /// <summary>It bids zero cost after a short wait, but offers no capacity.</summary>
    public sealed record Hoarding(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new HoardingBids();
    }

    /// <summary>It claims with each bid that it was passed over.</summary>
    public sealed record Complaining(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new Complaints();
    }

    /// <summary>It sends its proposals to few members or none.</summary>
    public sealed record SilentTurns(long AtMicros, long ForMicros, int Agent, int HeardBy)
        : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new SilentProposer(HeardBy);
    }

    /// <summary>It suspects alternating halves of its subjects, twenty times a second.</summary>
    public sealed record Flicker(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private const long EveryMicros = 50_000;

        internal override void Begin(SimWorld world)
        {
            world.Agents[Agent].IsLiar = true;
            Blame(world, 0);
        }

        internal override void End(SimWorld world) => world.Watch.Tell($"agent-{Agent} stops its false suspicions");

        private void Blame(SimWorld world, int half)
        {
            if (world.Clock.Now < EndMicros && world.Agents[Agent].Process is { IsUp: true } liar)
            {
                MemberView view = liar.Core.Queries.View;
                AgentId[] silent =
                    [.. new ObserverRings(view).SubjectsOf(liar.Agent.Id).Where((_, place) => place % 2 == half)];
                foreach (Member member in view.Members.Where(member => member.Agent != liar.Agent.Id))
                {
                    world.Say(liar, new Effect.Send(member.Agent, new PeerMessage.Suspected(view.Epoch, silent)));
                }

                world.Clock.After(EveryMicros, () => Blame(world, 1 - half));
            }
        }
    }

    /// <summary>The first proposer of the first bucket is Byzantine.</summary>
    public abstract record FirstProposer(long AtMicros, long ForMicros) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world)
        {
            CoreQueries reading = world.Agents[0].Process!.Core.Queries;
            MemberKey first = Committee.Of(reading.Swarm, reading.View, 0, world.Rules.Seats).Proposer(0);
            SimAgent liar = world.Agents.First(agent => agent.Id == first.Agent);
            liar.IsLiar = true;
            liar.Lies.Add(Make(new Pen(world)));
        }

        internal override void End(SimWorld world) => world.Watch.Tell("the first proposer stays Byzantine");

        private protected abstract ILie Make(Pen pen);
    }

    /// <summary>The first proposer of the first bucket stops proposing.</summary>
    public sealed record SilentFirstProposer(long AtMicros, long ForMicros) : FirstProposer(AtMicros, ForMicros)
    {
        private protected override ILie Make(Pen pen) => new SilentProposer(0);
    }

    /// <summary>It proposes two batches and votes for both.</summary>
    public sealed record Equivocation(long AtMicros, long ForMicros, int Agent, int Faces, bool VotesForAll)
        : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new TwoFaced(Faces, VotesForAll, pen);
    }

    /// <summary>The first proposer of the first bucket proposes only completed activities.</summary>
    public sealed record StaleFirstProposer(long AtMicros, long ForMicros) : FirstProposer(AtMicros, ForMicros)
    {
        private protected override ILie Make(Pen pen) => new TwoFaced(Lies.Faces.Count, false, pen, Stale);

        private static Batch Stale(SimProcess liar, Batch batch)
        {
            CoreQueries reading = liar.Core.Queries;
            foreach (CampaignQueries campaign in reading.Campaigns.Select(id => reading.Find(id)!))
            {
                for (int index = 0; index < campaign.Graph.Activities.Count; index++)
                {
                    ActivitySnapshot done = campaign.Activity(index);
                    if (done.State == ActivityState.Completed)
                    {
                        return new Batch([new BatchItem(new(campaign.Graph.Id, index), done.Attempt, liar.Self)]);
                    }
                }
            }

            return batch;
        }
    }

    /// <summary>It votes for nothing.</summary>
    public sealed record WithheldVotes(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new Withholder();
    }

    /// <summary>It votes in the name of all others.</summary>
    public sealed record ForgedVotes(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new VoteForger(pen);
    }

    /// <summary>It replays old messages.</summary>
    public sealed record OldWords(long AtMicros, long ForMicros, int Agent) : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new Repeater();
    }

    /// <summary>It hides its locks, or claims locks that it does not hold.</summary>
    public sealed record LyingLocks(long AtMicros, long ForMicros, int Agent, bool Claims)
        : Lie(AtMicros, ForMicros, Agent)
    {
        private protected override ILie Make(Pen pen) => new FalseLocks(Claims, pen);
    }
}
