using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Membership;

namespace Swarm.Core.State.Policy;

/// <summary>On how many agents the results are kept of an activity that names no count itself.</summary>
internal sealed class CopiesSetting
{
    private long _lastRequestMicros;

    internal int Count { get; private set; } = 1;

    /// <summary>Applies an operator's change.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Change(AgentId author, LogEntry.CopiesChanged changed, MembershipState views)
    {
        if (PolicyState.GetRefusalReason(author, changed.Requester, _lastRequestMicros, views) is { } refusal)
        {
            return refusal;
        }

        if (changed.Count is < 1 or > ActivitySpec.MaxCopies)
        {
            return $"the count must be 1 to {ActivitySpec.MaxCopies}";
        }

        Count = changed.Count;
        _lastRequestMicros = Math.Max(_lastRequestMicros, changed.Requester.AtMicros);
        return null;
    }

    /// <summary>Writes its part of a snapshot, which is left out if it is the last and unchanged.</summary>
    internal void Save(SnapshotWriter to, bool isLast)
    {
        if (!isLast || Count != 1 || _lastRequestMicros != 0)
        {
            to.Add(Count).Add(_lastRequestMicros);
        }
    }

    internal void Load(SnapshotReader from)
    {
        if (!from.IsAtEnd)
        {
            (Count, _lastRequestMicros) = (from.UpTo(ActivitySpec.MaxCopies), from.Int64());
        }
    }
}
