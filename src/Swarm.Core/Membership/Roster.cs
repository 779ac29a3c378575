namespace Swarm.Core.Membership;

/// <summary>The newest process of each agent that ever asked to join, as the log tells it.</summary>
internal sealed class Roster
{
    private readonly Dictionary<AgentId, Entry> _entries = [];
    private Member[]? _candidates;

    /// <summary>All agents that are in the swarm or ask to be, in order of their names.</summary>
    internal IReadOnlyList<Member> Candidates =>
        _candidates ??= [.. InOrder.Where(entry => !entry.IsGone).Select(entry => entry.Member)];

    /// <summary>All agents that are gone, in order of their names.</summary>
    internal IEnumerable<Departure> Departures =>
        InOrder.Where(entry => entry.IsGone)
            .Select(entry => new Departure(entry.Member, entry.IsLeaving, entry.GoneMicros));

    /// <summary>How many processes ever asked to join.</summary>
    internal long Joined { get; private set; }

    /// <summary>Takes note of a process; the same nonce twice is the same process, appended twice.</summary>
    /// <returns>Whether the process is a new one.</returns>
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

    /// <summary>Takes note that a process leaves.</summary>
    /// <returns>Whether it is the newest of its agent and was not leaving before.</returns>
    internal bool Leave(MemberKey key, long brokerMicros)
    {
        bool stands = _entries.TryGetValue(key.Agent, out Entry? known) && known.Member.Key == key && !known.IsLeaving;
        if (stands)
        {
            Set(known! with { IsLeaving = true, GoneMicros = brokerMicros });
        }

        return stands;
    }

    /// <summary>
    /// Takes note that a view left a process out: it is gone for good, and its agent comes back as another incarnation.
    /// </summary>
    internal void Cut(MemberKey key, long brokerMicros)
    {
        if (_entries.TryGetValue(key.Agent, out Entry? known) && known.Member.Key == key && !known.IsGone)
        {
            Set(known with { IsCut = true, GoneMicros = brokerMicros });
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

    /// <summary>Whether this is the newest process of its agent, and neither said goodbye nor was left out.</summary>
    internal bool IsCandidate(MemberKey key) => IsNewest(key) && !_entries[key.Agent].IsGone;

    /// <summary>Whether the agent's newest process said goodbye.</summary>
    internal bool IsLeaving(AgentId agent) => _entries.GetValueOrDefault(agent)?.IsLeaving ?? false;

    private IEnumerable<Entry> InOrder => _entries.Values.OrderBy(entry => entry.Member.Agent);

    private void Set(Entry entry)
    {
        _entries[entry.Member.Agent] = entry;
        _candidates = null;
    }

    /// <summary>The newest process of an agent.</summary>
    /// <param name="Member">The process.</param>
    /// <param name="Nonce">What tells its entry from another's.</param>
    /// <param name="Protocol">The highest protocol version that it supports.</param>
    private sealed record Entry(Member Member, Digest Nonce, int Protocol)
    {
        internal bool IsLeaving { get; init; }

        internal bool IsCut { get; init; }

        internal long GoneMicros { get; init; }

        internal bool IsGone => IsLeaving || IsCut;
    }
}
