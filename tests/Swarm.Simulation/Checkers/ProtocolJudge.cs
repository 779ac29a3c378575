using Swarm.Core;
using Swarm.Core.Membership;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that the active protocol version only grows, and that every member and joiner supports it.</summary>
internal sealed class ProtocolJudge
{
    private readonly Dictionary<AgentId, int> _supported = [];

    /// <summary>The active version according to the valid entries so far.</summary>
    internal int Active { get; private set; }

    /// <summary>Checks the state after an entry; returns the violation, or null.</summary>
    internal string? Judge(AgentInput.PoolEntry entry, bool stands, CoreReading reading)
    {
        switch (stands ? entry.Event : null)
        {
            case PoolEvent.Founded founded:
                Active = _supported[entry.Author] = founded.Protocol;
                break;
            case PoolEvent.Joining joining:
                _supported[entry.Author] = joining.Protocol;
                break;
            case PoolEvent.ProtocolActivated activated when activated.Protocol <= Active:
                return $"protocol {activated.Protocol} is activated after {Active}";
            case PoolEvent.ProtocolActivated activated:
                Active = activated.Protocol;
                break;
            default:
                return null;
        }

        Member? behind = reading.View.Members.Concat(reading.Candidates)
            .FirstOrDefault(member => _supported[member.Agent] < Active);
        return reading.Protocol != Active ? $"protocol {reading.Protocol} is active, the log says {Active}"
            : behind is not null ? $"protocol {Active} is active, and {behind.Key} supports {_supported[behind.Agent]}"
            : null;
    }
}
