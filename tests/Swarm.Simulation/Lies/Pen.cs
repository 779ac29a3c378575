using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Signs and appends on behalf of a Byzantine agent.</summary>
internal sealed class Pen(SimWorld world)
{
    /// <summary>Appends an entry as the agent.</summary>
    internal void Write(SimProcess liar, LogEntry entry) => world.Pool.Append(liar.Agent, entry, _ => { });

    /// <summary>The quorum size in the agent's view.</summary>
    internal int QuorumSeenBy(SimProcess liar) =>
        new Quorum(Math.Min(world.Rules.Seats, liar.Core.Queries.View.Members.Count)).Size;

    /// <summary>Signs a vote with the agent's key.</summary>
    internal SignedVote Sign(SimProcess liar, SignedVote vote) => SignAs(liar.Agent.Id, liar, vote);

    /// <summary>Signs a ballot change with the agent's key.</summary>
    internal BallotChange Sign(SimProcess liar, BallotChange change) => change with
    {
        Signature = world.Seals.Sign(liar.Agent.Id, Statement.Of(change, SwarmOf(liar))),
    };

    /// <summary>Signs a vote with any agent's key, for forgeries that must be rejected by their content.</summary>
    internal SignedVote SignAs(AgentId signer, SimProcess liar, SignedVote vote) => vote with
    {
        Signature = world.Seals.Sign(signer, Statement.Of(vote, SwarmOf(liar))),
    };

    /// <summary>Signs a view vote with any agent's key.</summary>
    internal ViewVote SignAs(AgentId signer, SimProcess liar, ViewVote vote) => vote with
    {
        Signature = world.Seals.Sign(signer, Statement.Of(vote, SwarmOf(liar))),
    };

    private static Digest SwarmOf(SimProcess liar) => liar.Core.Queries.Swarm;
}
