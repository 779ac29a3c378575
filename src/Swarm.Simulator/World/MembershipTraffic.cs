using Swarm.Agent.Wire;
using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>Counts the messages with suspicions and view votes, and records when each view is in use.</summary>
internal sealed class MembershipTraffic
{
    private readonly Dictionary<AgentId, long> _handled = [];

    internal long Messages { get; private set; }

    /// <summary>Their encoded size, without the headers of TLS, TCP and IP.</summary>
    internal long Bytes { get; private set; }

    /// <summary>The most that one agent sent and was sent.</summary>
    internal long Busiest => _handled.Values.DefaultIfEmpty().Max();

    /// <summary>For each epoch, when the last member so far applied its view.</summary>
    internal Dictionary<long, long> AppliedAt { get; } = [];

    internal void OnEffect(SimProcess process, Effect effect, long now)
    {
        if (effect is Effect.Send send
            && send.Message is PeerMessage.Suspected or PeerMessage.ViewProposed or PeerMessage.MembershipNews)
        {
            Messages++;
            Bytes += PeerCodec.Encode(send.Message).CalculateSize();
            _handled[process.Agent.Id] = _handled.GetValueOrDefault(process.Agent.Id) + 1;
            _handled[send.To] = _handled.GetValueOrDefault(send.To) + 1;
        }
        else if (effect is Effect.Observe { Event: AgentEvent.ViewChanged { View: var view } }
            && view.Has(process.Self))
        {
            AppliedAt[view.Epoch] = now;
        }
    }
}
