using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Signs and appends on behalf of a Byzantine agent.</summary>
internal sealed class ByzantineSigner(SimWorld world)
{
    /// <summary>Appends an entry as the agent.</summary>
    internal void Write(SimProcess byzantine, LogEntry entry) =>
        world.EventLog.Append(byzantine.Agent, entry, _ => { });

    /// <summary>The quorum size in the agent's view.</summary>
    internal int QuorumSeenBy(SimProcess byzantine) =>
        new Quorum(Math.Min(world.Rules.Seats, byzantine.Core.Queries.View.Members.Count)).Size;

    /// <summary>Signs a vote with the agent's key.</summary>
    internal SignedVote Sign(SimProcess byzantine, SignedVote vote) => SignAs(byzantine.Agent.Id, byzantine, vote);

    /// <summary>Signs a ballot change with the agent's key.</summary>
    internal BallotChange Sign(SimProcess byzantine, BallotChange change) => change with
    {
        Signature = world.Signer.Sign(byzantine.Agent.Id, Statement.Of(change, SwarmOf(byzantine))),
    };

    /// <summary>Signs a vote with any agent's key, for forgeries that must be rejected by their content.</summary>
    internal SignedVote SignAs(AgentId signer, SimProcess byzantine, SignedVote vote) => vote with
    {
        Signature = world.Signer.Sign(signer, Statement.Of(vote, SwarmOf(byzantine))),
    };

    /// <summary>Signs a view vote with any agent's key.</summary>
    internal ViewVote SignAs(AgentId signer, SimProcess byzantine, ViewVote vote) => vote with
    {
        Signature = world.Signer.Sign(signer, Statement.Of(vote, SwarmOf(byzantine))),
    };

    private static Digest SwarmOf(SimProcess byzantine) => byzantine.Core.Queries.Swarm;
}
