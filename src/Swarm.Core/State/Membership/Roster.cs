using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Membership;

/// <summary>The newest process of every agent that ever requested to join, according to the log.</summary>
internal sealed partial class Roster
{
    private readonly Dictionary<AgentId, Entry> _entries = [];
    private Member[]? _candidates;

    /// <summary>The members and joiners, sorted by name.</summary>
    internal IReadOnlyList<Member> Candidates =>
        _candidates ??= [.. InOrder.Where(entry => !entry.IsGone).Select(entry => entry.Member)];

    /// <summary>The agents that left or were removed, sorted by name.</summary>
    internal IEnumerable<Departure> Departures =>
        InOrder.Where(entry => entry.IsGone)
            .Select(entry => new Departure(entry.Member, entry.IsLeaving, entry.GoneMicros));

    /// <summary>The number of processes that ever requested to join.</summary>
    internal long Joined { get; private set; }

    /// <summary>Registers a process. A repeated nonce is a duplicate entry of the same process.</summary>
    /// <returns>Whether the process is new.</returns>
    internal bool Add(Member member, Digest nonce, int protocol)
    {
        if (_entries.TryGetValue(member.Agent, out Entry? known) && known.Nonce == nonce)
        {
            return false;
        }

        Set(new Entry(member, nonce, protocol));
        Joined++;
        return true;
    }

    /// <summary>Marks a process as leaving.</summary>
    /// <returns>Whether it is its agent's newest and was not already leaving.</returns>
    internal bool Leave(MemberKey key, long brokerMicros)
    {
        bool isValid = _entries.TryGetValue(key.Agent, out Entry? known) && known.Member.Key == key && !known.IsLeaving;
        if (isValid)
        {
            Set(known! with { IsLeaving = true, GoneMicros = brokerMicros });
        }

        return isValid;
    }

    /// <summary>Marks a process as removed from the view. Its agent can return only as a new incarnation.</summary>
    internal void MarkRemoved(MemberKey key, long brokerMicros)
    {
        if (_entries.TryGetValue(key.Agent, out Entry? known) && known.Member.Key == key && !known.IsGone)
        {
            Set(known with { IsRemoved = true, GoneMicros = brokerMicros });
        }
    }

    /// <summary>The newest process of an agent, or null.</summary>
    internal Member? Find(AgentId agent) => _entries.GetValueOrDefault(agent)?.Member;

    /// <summary>The highest protocol version that the newest process of a known agent supports.</summary>
    internal int ProtocolOf(AgentId agent) => _entries[agent].Protocol;

    /// <summary>The highest protocol version that all candidates and all members of a view support.</summary>
    internal int CommonProtocol(MemberView view) => _entries.Values
        .Where(entry => !entry.IsGone || view.Find(entry.Member.Agent) is not null).Min(entry => entry.Protocol);

    /// <summary>Whether this is the newest process of its agent.</summary>
    internal bool IsNewest(MemberKey key) => Find(key.Agent)?.Key == key;

    /// <summary>Whether this is the newest process of its agent, and has neither left nor been removed.</summary>
    internal bool IsCandidate(MemberKey key) => IsNewest(key) && !_entries[key.Agent].IsGone;

    /// <summary>Whether the agent's newest process announced that it leaves.</summary>
    internal bool IsLeaving(AgentId agent) => _entries.GetValueOrDefault(agent)?.IsLeaving ?? false;

    private IEnumerable<Entry> InOrder => _entries.Values.OrderBy(entry => entry.Member.Agent);

    private void Set(Entry entry)
    {
        _entries[entry.Member.Agent] = entry;
        _candidates = null;
    }

    /// <summary>The newest process of an agent.</summary>
    /// <param name="Member">The process.</param>
    /// <param name="Nonce">Distinguishes its join entry from those of other processes.</param>
    /// <param name="Protocol">The highest protocol version that it supports.</param>
    private sealed record Entry(Member Member, Digest Nonce, int Protocol)
    {
        internal bool IsLeaving { get; init; }

        internal bool IsRemoved { get; init; }

        internal long GoneMicros { get; init; }

        internal bool IsGone => IsLeaving || IsRemoved;
    }
}
