using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Forwards no suspicions or view votes over the rings, and keeps them for a replay.</summary>
internal sealed class NewsWithholder : IByzantineBehaviour
{
    /// <summary>The messages that it did not send.</summary>
    internal List<PeerMessage.MembershipNews> Withheld { get; } = [];

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        if (message.Message is not PeerMessage.MembershipNews news)
        {
            return [message];
        }

        Withheld.Add(news);
        return [];
    }
}
