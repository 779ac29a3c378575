namespace Swarm.Core.Messages;

/// <summary>Collects the core's effects, in order.</summary>
public sealed class Outbox
{
    private readonly List<Effect> _effects = [];

    public IReadOnlyList<Effect> Effects => _effects;

    public void Add(Effect effect) => _effects.Add(effect);

    public void Clear() => _effects.Clear();

    /// <summary>Whether peer messages are suppressed, so that the other members suspect this agent.</summary>
    internal bool IsMute { get; set; }

    internal void Send(AgentId to, PeerMessage message)
    {
        if (!IsMute)
        {
            Add(new Effect.Send(to, message));
        }
    }

    internal void Observe(AgentEvent agentEvent) => Add(new Effect.Observe(agentEvent));
}
