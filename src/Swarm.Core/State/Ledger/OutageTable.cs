using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The activities that wait, grouped by what they wait for and indexed by when they are due.</summary>
internal sealed class OutageTable
{
    private readonly SortedDictionary<ActivityId, OutageWait> _waits = [];
    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly SortedSet<(long UntilMicros, ActivityId Activity)> _ends = [];
    private readonly SortedSet<Group> _probes = new(Comparer<Group>.Create((one, other) =>
        one.ProbeMicros != other.ProbeMicros
            ? one.ProbeMicros.CompareTo(other.ProbeMicros) : string.CompareOrdinal(one.Key, other.Key)));

    internal IEnumerable<Group> Groups => _groups.Values;

    /// <summary>When a held activity is next due, in broker time.</summary>
    internal long NextMicros =>
        _ends.Count == 0 ? long.MaxValue : Math.Min(_ends.Min.UntilMicros, _probes.Min!.ProbeMicros);

    internal OutageWait? Find(ActivityId activity) => _waits.Count == 0 ? null : _waits.GetValueOrDefault(activity);

    internal Group? GroupOf(Outage outage) => _groups.GetValueOrDefault(KeyOf(outage));

    /// <summary>A held activity whose time is up, or null.</summary>
    internal ActivityId? ExpiredAt(long micros) =>
        _ends.Count > 0 && _ends.Min.UntilMicros <= micros ? _ends.Min.Activity : null;

    /// <summary>A group with held activities whose probe is due, or null.</summary>
    internal Group? DueAt(long micros) => _probes.Min is { } first && first.ProbeMicros <= micros ? first : null;

    /// <summary>Adds, replaces or removes an activity's wait. A group exists as long as it has members.</summary>
    internal void Set(ActivityId activity, OutageWait? wait)
    {
        Group? left = null;
        if (_waits.Remove(activity, out OutageWait? old))
        {
            left = GroupOf(old.Outage)!;
            left.Held.Remove((old.Tries, -old.SinceMicros, activity));
            left.Trying.Remove(activity);
            _ends.Remove((old.UntilMicros, activity));
            Schedule(left, left.ProbeMicros);
        }

        if (wait is not null)
        {
            Add(activity, wait);
        }

        if (left is { Held.Count: 0, Trying.Count: 0 })
        {
            _groups.Remove(left.Key);
        }
    }

    /// <summary>Sets when a group's next probe is due.</summary>
    internal void Schedule(Group group, long micros)
    {
        _probes.Remove(group);
        group.ProbeMicros = micros;
        if (group.Held.Count > 0)
        {
            _probes.Add(group);
        }
    }

    internal void Save(SnapshotWriter to)
    {
        to.AddSorted(_waits, (activity, wait) => wait.Save(to.Add(activity)));
        foreach (Group group in Groups)
        {
            to.Add(group.ProbeMicros).Add(group.SinceMicros).Add(group.Passed).Add(group.IsConfirmed)
                .AddEach(group.Witnesses, agent => to.Add(agent));
        }
    }

    internal void Load(SnapshotReader from)
    {
        from.Each(() => Add(from.Activity(), OutageWait.Load(from)));
        foreach (Group group in Groups)
        {
            Schedule(group, from.Int64());
            (group.SinceMicros, group.Passed, group.IsConfirmed) = (from.Int64(), from.Int32(), from.Flag());
            group.Witnesses.UnionWith(from.List(from.Agent));
        }
    }

    private static string KeyOf(Outage outage) => $"{outage.Kind} {outage.Name}";

    private void Add(ActivityId activity, OutageWait wait)
    {
        _waits.Add(activity, wait);
        if (GroupOf(wait.Outage) is not { } group)
        {
            Placement? source = wait.Outage.Kind == OutageKind.Agent ? Placement.Parse(wait.Outage.Name) : null;
            group = new Group(KeyOf(wait.Outage), source) { SinceMicros = wait.SinceMicros };
            _groups.Add(group.Key, group);
        }

        if (wait.IsHeld)
        {
            group.Held.Add((wait.Tries, -wait.SinceMicros, activity));
            _ends.Add((wait.UntilMicros, activity));
            _probes.Add(group);
        }
        else
        {
            group.Trying.Add(activity);
        }
    }

    /// <summary>The activities that wait for the same thing.</summary>
    internal sealed class Group(string key, Placement? source)
    {
        internal string Key => key;

        /// <summary>The agent that they wait for, if it is one.</summary>
        internal Placement? Source => source;

        /// <summary>In the order of their turns. A newcomer does not queue behind files that never come.</summary>
        internal SortedSet<(int Tries, long Age, ActivityId Activity)> Held { get; } = [];

        internal SortedSet<ActivityId> Trying { get; } = [];

        /// <summary>The agents that have met the outage since an activity last got through.</summary>
        internal SortedSet<AgentId> Witnesses { get; } = [];

        /// <summary>When the next activities try. Only <see cref="Schedule"/> sets it.</summary>
        internal long ProbeMicros { get; set; }

        /// <summary>When the outage began, or an activity last got through.</summary>
        internal long SinceMicros { get; set; }

        /// <summary>How many activities got through since the last probe.</summary>
        internal int Passed { get; set; }

        /// <summary>Whether the server has ever answered one of the agents that tried.</summary>
        internal bool IsConfirmed { get; set; }
    }
}
