using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>Byzantine faults.</summary>
public static class ByzantineFaults
{
    /// <summary>An agent is Byzantine for a while. Messages already sent stay in flight.</summary>
    public abstract record ByzantineFault(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private IByzantineBehaviour? _behaviour;

        internal override void Begin(SimWorld world)
        {
            _behaviour = Make(new ByzantineSigner(world));
            world.Agents[Agent].IsByzantine = true;
            world.Agents[Agent].Behaviours.Add(_behaviour);
        }

        internal override void End(SimWorld world) => world.Agents[Agent].Behaviours.Remove(_behaviour!);

        private protected abstract IByzantineBehaviour Make(ByzantineSigner signer);
    }

    /// <summary>It bids zero cost for everything.</summary>
    public sealed record LyingBids(long AtMicros, long ForMicros, int Agent)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new ZeroBids();
    }

    /// <summary>It bids zero cost after a short wait, but offers no capacity.</summary>
    public sealed record Hoarding(long AtMicros, long ForMicros, int Agent) : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new HoardingBids();
    }

    /// <summary>It claims with each bid that it was passed over.</summary>
    public sealed record Complaining(long AtMicros, long ForMicros, int Agent)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new FalseComplaints();
    }

    /// <summary>It sends its proposals to few members or none.</summary>
    public sealed record SilentTurns(long AtMicros, long ForMicros, int Agent, int HeardBy)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new SilentProposer(HeardBy);
    }

    /// <summary>It suspects alternating halves of its subjects, twenty times a second.</summary>
    public sealed record Flicker(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        private const long EveryMicros = 50_000;

        internal override void Begin(SimWorld world)
        {
            world.Agents[Agent].IsByzantine = true;
            Suspect(world, 0);
        }

        internal override void End(SimWorld world) => world.Monitor.Trace($"agent-{Agent} stops its false suspicions");

        private void Suspect(SimWorld world, int half)
        {
            if (world.Clock.Now < EndMicros && world.Agents[Agent].Process is { IsUp: true } byzantine)
            {
                MemberView view = byzantine.Core.Queries.View;
                AgentId[] silent =
                    [.. new ObserverRings(view).SubjectsOf(byzantine.Agent.Id).Where((_, place) => place % 2 == half)];
                foreach (Member member in view.Members.Where(member => member.Agent != byzantine.Agent.Id))
                {
                    world.Send(byzantine, new Effect.Send(member.Agent, new PeerMessage.Suspected(view.Epoch, silent)));
                }

                world.Clock.After(EveryMicros, () => Suspect(world, 1 - half));
            }
        }
    }

    /// <summary>The first proposer of the first bucket is Byzantine.</summary>
    public abstract record FirstProposer(long AtMicros, long ForMicros) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world)
        {
            MemberKey first = world.Agents[0].Process!.Core.Queries.NextProposer(0);
            SimAgent byzantine = world.Agents.First(agent => agent.Id == first.Agent);
            byzantine.IsByzantine = true;
            byzantine.Behaviours.Add(Make(new ByzantineSigner(world)));
        }

        internal override void End(SimWorld world) => world.Monitor.Trace("the first proposer stays Byzantine");

        private protected abstract IByzantineBehaviour Make(ByzantineSigner signer);
    }

    /// <summary>The first proposer of the first bucket stops proposing.</summary>
    public sealed record SilentFirstProposer(long AtMicros, long ForMicros) : FirstProposer(AtMicros, ForMicros)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new SilentProposer(0);
    }

    /// <summary>It takes all ready work whenever it proposes.</summary>
    public sealed record Greed(long AtMicros, long ForMicros, int Agent, long DelayMicros)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) =>
            new GreedyProposer(DelayMicros, hidesName: false);
    }

    /// <summary>The first proposer of the first bucket takes all ready work, and does not name itself.</summary>
    public sealed record UnnamedFirstProposer(long AtMicros, long ForMicros) : FirstProposer(AtMicros, ForMicros)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) =>
            new GreedyProposer(0, hidesName: true);
    }

    /// <summary>The first proposer of the first bucket never proposes the activities of one campaign.</summary>
    public sealed record StarvingFirstProposer(long AtMicros, long ForMicros, CampaignId Victim)
        : FirstProposer(AtMicros, ForMicros)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new StarvingProposer(Victim);
    }

    /// <summary>It proposes two batches and votes for both.</summary>
    public sealed record Equivocation(long AtMicros, long ForMicros, int Agent, int Faces, bool VotesForAll)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) =>
            new Equivocator(Faces, VotesForAll, signer);
    }

    /// <summary>The first proposer of the first bucket proposes only completed activities.</summary>
    public sealed record StaleFirstProposer(long AtMicros, long ForMicros) : FirstProposer(AtMicros, ForMicros)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) =>
            new Equivocator(Byzantine.RecipientGroups.Count, false, signer, Stale);

        private static Batch Stale(SimProcess byzantine, Batch batch)
        {
            CoreQueries queries = byzantine.Core.Queries;
            foreach (CampaignQueries campaign in queries.Campaigns.Select(id => queries.Find(id)!))
            {
                for (int index = 0; index < campaign.Graph.Activities.Count; index++)
                {
                    ActivitySnapshot done = campaign.Activity(index);
                    if (done.State == ActivityState.Completed)
                    {
                        return new Batch([new BatchItem(new(campaign.Graph.Id, index), done.Attempt, byzantine.Self)]);
                    }
                }
            }

            return batch;
        }
    }

    /// <summary>It votes for nothing.</summary>
    public sealed record WithheldVotes(long AtMicros, long ForMicros, int Agent)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new VoteWithholder();
    }

    /// <summary>It votes in the name of all others.</summary>
    public sealed record ForgedVotes(long AtMicros, long ForMicros, int Agent)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new VoteForger(signer);
    }

    /// <summary>It replays old messages.</summary>
    public sealed record Replay(long AtMicros, long ForMicros, int Agent) : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new MessageReplayer();
    }

    /// <summary>It hides its locks, or claims locks that it does not hold.</summary>
    public sealed record LyingLocks(long AtMicros, long ForMicros, int Agent, bool Claims)
        : ByzantineFault(AtMicros, ForMicros, Agent)
    {
        private protected override IByzantineBehaviour Make(ByzantineSigner signer) => new FalseLocks(Claims, signer);
    }
}
