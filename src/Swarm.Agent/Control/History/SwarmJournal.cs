using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>
/// The recent history of the swarm, for people: changes of membership, the rate and latency of decisions, and their
/// certificates. All but the latencies derive from the log, so a restart restores them from its snapshot on.
/// Thread-safe and bounded.
/// </summary>
internal sealed class SwarmJournal
{
    private const int MaxMemberEvents = 1000;
    private const int MaxIntervals = 720;
    private const long IntervalMicros = 5_000_000;
    private const int MaxDecisions = 10_000;
    private const int MaxAssignments = 100_000;

    private readonly Lock _gate = new();
    private readonly Queue<V1.MemberEvent> _members = new();
    private readonly Queue<Interval> _intervals = new();
    private readonly Queue<(V1.Decision Header, Batch Batch)> _decisions = new();
    private readonly Dictionary<AgentId, string> _sanctions = [];
    private MemberView _view = MemberView.None;
    private Interval? _latest;
    private Slot _latestSlot;
    private int _assignments;

    /// <summary>Records how the membership differs from the last call. Runs on the event loop.</summary>
    internal void OnMembershipChanged(CoreQueries core)
    {
        lock (_gate)
        {
            foreach (AgentId agent
                in _view.Members.Select(member => member.Agent).Concat(_sanctions.Keys).Distinct().ToArray())
            {
                string? reason = core.GetEvictionReason(agent);
                string? sanction =
                    core.ProofAgainst(agent) is not null ? "banned" : reason is not null ? "evicted" : null;
                if (sanction != _sanctions.GetValueOrDefault(agent))
                {
                    Add(core, agent, sanction ?? "pardoned", reason);
                    _sanctions.Remove(agent);
                    if (sanction is not null)
                    {
                        _sanctions[agent] = sanction;
                    }
                }
            }

            foreach (Member gone in _view.Members.Where(member => core.View.Find(member.Agent) is null))
            {
                if (!_sanctions.ContainsKey(gone.Agent))
                {
                    bool hasLeft = core.Departures.Any(one => one.Member.Key == gone.Key && one.HasLeft);
                    Add(core, gone.Agent, hasLeft ? "left" : "lost", null);
                }
            }

            foreach (Member added in core.View.Members.Where(member => !_view.Has(member.Key)))
            {
                Add(core, added.Agent, _view.Find(added.Agent) is null ? "joined" : "restarted", null);
            }

            _view = core.View;
        }
    }

    /// <summary>Starts at a snapshot, whose members did not join just now.</summary>
    internal void OnSnapshotLoaded()
    {
        lock (_gate)
        {
            _members.Clear();
        }
    }

    /// <summary>Records a verified log entry, if it is a decision.</summary>
    internal void OnEntry(AgentInput.LogEntryRead entry)
    {
        // Two members can append the same decision.
        if (entry.Event is not LogEntry.Assigned { Certificate.Commits.Count: > 0 } assigned
            || assigned.Slot == _latestSlot)
        {
            return;
        }

        V1.Decision header = new()
        {
            LogSequence = entry.Sequence,
            BrokerMicros = entry.BrokerMicros,
            Slot = assigned.Slot.ToString(),
            Ballot = assigned.Certificate.Ballot,
            Batch = assigned.Certificate.Batch.ToString(),
            Assignments = assigned.Batch.Items.Count,
            Voters = { assigned.Certificate.Commits.Select(vote => vote.Voter.Agent.Text) },
            Author = entry.Author.Text,
        };
        lock (_gate)
        {
            _latestSlot = assigned.Slot;
            Interval interval = IntervalAt(entry.BrokerMicros);
            interval.Decisions++;
            interval.Assignments += header.Assignments;
            _decisions.Enqueue((header, assigned.Batch));
            _assignments += header.Assignments;
            while (_decisions.Count > MaxDecisions || _assignments > MaxAssignments)
            {
                _assignments -= _decisions.Dequeue().Header.Assignments;
            }
        }
    }

    /// <summary>Records the latency of a round in which this agent took part.</summary>
    internal void OnRoundDecided(long brokerMicros, long latencyMicros)
    {
        lock (_gate)
        {
            Interval interval = IntervalAt(brokerMicros);
            interval.Rounds++;
            interval.TotalLatencyMicros += latencyMicros;
            interval.MaxLatencyMicros = Math.Max(interval.MaxLatencyMicros, latencyMicros);
        }
    }

    /// <summary>The first decision that gave an attempt to an agent; null if it is no longer kept.</summary>
    internal V1.Decision? FindDecision(ActivityId activity, Attempt attempt, AgentId winner)
    {
        lock (_gate)
        {
            return _decisions.FirstOrDefault(decision => decision.Batch.Items.Any(item =>
                item.Activity == activity && item.Attempt == attempt && item.Winner.Agent == winner)).Header;
        }
    }

    internal V1.SwarmHistoryReply Read(long nowMicros)
    {
        lock (_gate)
        {
            return new V1.SwarmHistoryReply
            {
                NowMicros = nowMicros,
                Members = { _members },
                Decisions =
                {
                    _intervals.Select(interval => new V1.DecisionInterval
                    {
                        StartMicros = interval.StartMicros,
                        Decisions = interval.Decisions,
                        Assignments = interval.Assignments,
                        MeanLatencyMicros = interval.TotalLatencyMicros / Math.Max(1, interval.Rounds),
                        MaxLatencyMicros = interval.MaxLatencyMicros,
                    }),
                },
            };
        }
    }

    private void Add(CoreQueries core, AgentId agent, string kind, string? detail)
    {
        if (_members.Count == MaxMemberEvents)
        {
            _members.Dequeue();
        }

        _members.Enqueue(new V1.MemberEvent
        {
            BrokerMicros = core.BrokerMicros,
            Agent = agent.Text,
            Kind = kind,
            Detail = detail ?? "",
        });
    }

    private Interval IntervalAt(long brokerMicros)
    {
        long start = brokerMicros - (brokerMicros % IntervalMicros);
        if (_latest is null || start > _latest.StartMicros)
        {
            if (_intervals.Count == MaxIntervals)
            {
                _intervals.Dequeue();
            }

            _intervals.Enqueue(_latest = new Interval(start));
        }

        return _latest;
    }

    private sealed record Interval(long StartMicros)
    {
        internal int Decisions { get; set; }

        internal int Assignments { get; set; }

        internal int Rounds { get; set; }

        internal long TotalLatencyMicros { get; set; }

        internal long MaxLatencyMicros { get; set; }
    }
}
