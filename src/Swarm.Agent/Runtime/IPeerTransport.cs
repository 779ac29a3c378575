using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Agent.Runtime;

/// <summary>Carries messages between agents. Received messages go to the mailbox.</summary>
public interface IPeerTransport
{
    /// <summary>Sends without blocking. A full link drops its oldest message and counts the drop.</summary>
    void Send(AgentId to, PeerMessage message);

    /// <summary>Sets the peers to stay connected to: members and joiners.</summary>
    void Link(IReadOnlyList<Member> peers);

    /// <summary>How many messages were dropped because a link or the mailbox was full.</summary>
    long Dropped { get; }
}
