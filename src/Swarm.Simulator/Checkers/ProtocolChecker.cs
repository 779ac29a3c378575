using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that the active protocol version only grows, and that every member and joiner supports it.</summary>
internal sealed class ProtocolChecker
{
    private readonly Dictionary<AgentId, int> _supported = [];

    /// <summary>The active version according to the valid entries so far.</summary>
    internal int Active { get; private set; }

    /// <summary>Checks the state after an entry; returns the violation, or null.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, bool isApplied, CoreQueries queries)
    {
        switch (isApplied ? entry.Event : null)
        {
            case LogEntry.Founded founded:
                Active = _supported[entry.Author] = founded.Protocol;
                break;
            case LogEntry.Joining joining:
                _supported[entry.Author] = joining.Protocol;
                break;
            case LogEntry.ProtocolActivated activated when activated.Protocol <= Active:
                return $"protocol {activated.Protocol} is activated after {Active}";
            case LogEntry.ProtocolActivated activated:
                Active = activated.Protocol;
                break;
            default:
                return null;
        }

        Member? behind = queries.View.Members.Concat(queries.Candidates)
            .FirstOrDefault(member => _supported[member.Agent] < Active);
        return queries.Protocol != Active ? $"protocol {queries.Protocol} is active, the log says {Active}"
            : behind is not null ? $"protocol {Active} is active, and {behind.Key} supports {_supported[behind.Agent]}"
            : null;
    }
}
