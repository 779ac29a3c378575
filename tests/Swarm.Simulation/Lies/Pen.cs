using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>What a liar signs with, its own key, and writes to the log with.</summary>
internal sealed class Pen(SimWorld world)
{
    /// <summary>Has a liar write to the log.</summary>
    internal void Write(SimProcess liar, LogEntry entry) => world.Pool.Append(liar.Agent, entry, _ => { });

    /// <summary>How many votes decide something in a liar's view.</summary>
    internal int QuorumSeenBy(SimProcess liar) =>
        new Quorum(Math.Min(world.Rules.Seats, liar.Core.Queries.View.Members.Count)).Size;

    /// <summary>A vote with the liar's signature.</summary>
    internal SignedVote Sign(SimProcess liar, SignedVote vote) => SignAs(liar.Agent.Id, liar, vote);

    /// <summary>A change of ballot with the liar's signature.</summary>
    internal BallotChange Sign(SimProcess liar, BallotChange change) => change with
    {
        Signature = world.Seals.Sign(liar.Agent.Id, Statement.Of(change, SwarmOf(liar))),
    };

    /// <summary>A vote signed by anybody's key: where it is the form that must be found wrong.</summary>
    internal SignedVote SignAs(AgentId signer, SimProcess liar, SignedVote vote) => vote with
    {
        Signature = world.Seals.Sign(signer, Statement.Of(vote, SwarmOf(liar))),
    };

    /// <summary>A vote for a view signed by anybody's key.</summary>
    internal ViewVote SignAs(AgentId signer, SimProcess liar, ViewVote vote) => vote with
    {
        Signature = world.Seals.Sign(signer, Statement.Of(vote, SwarmOf(liar))),
    };

    private static Digest SwarmOf(SimProcess liar) => liar.Core.Queries.Swarm;
}
