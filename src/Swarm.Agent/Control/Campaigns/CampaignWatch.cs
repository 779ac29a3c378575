using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// The ordered changes of every campaign. They derive from the log, so all agents have the same ones and a watcher can
/// resume on any agent. Each watcher reads the list at its own pace, so there is no queue to overflow.
/// </summary>
internal sealed class CampaignWatch
{
    private const int MaxSlice = 256;

    private readonly ConcurrentDictionary<CampaignId, ChangeHistory> _histories = new();

    /// <summary>Registers an accepted campaign.</summary>
    internal void Begin(CampaignGraph graph) => Open(graph, []);

    /// <summary>Registers a campaign with its changes so far, unless it is registered.</summary>
    internal void Open(CampaignGraph graph, IReadOnlyList<CampaignChange> changes)
    {
        if (!_histories.ContainsKey(graph.Id))
        {
            ChangeHistory history = new(graph);
            foreach (CampaignChange change in changes)
            {
                history.Add(change);
            }

            _histories[graph.Id] = history;
        }
    }

    /// <summary>
    /// Drops the changes of a finished campaign that was archived or deleted. Its watchers still get them all.
    /// </summary>
    internal void Close(CampaignId campaign) => _histories.TryRemove(campaign, out _);

    /// <summary>All changes of a campaign so far.</summary>
    internal IReadOnlyList<CampaignChange> ChangesOf(CampaignId campaign) => Slice(campaign, 0, int.MaxValue);

    /// <summary>Registers the activities that were added to a campaign, before their changes.</summary>
    internal void Grow(CampaignGraph graph) => _histories[graph.Id].Grow(graph);

    internal void Add(CampaignChange change) => _histories[change.Campaign].Add(change);

    /// <summary>Puts the figures of a canceled attempt into its change. Watchers do not get that again.</summary>
    internal void Add(AgentEvent.UsageReported usage) => _histories[usage.Activity.Campaign].Add(usage);

    /// <summary>How many changes of a campaign have the figures of a canceled attempt.</summary>
    internal int CanceledFiguresOf(CampaignId campaign) => _histories.GetValueOrDefault(campaign)?.CanceledFigures ?? 0;

    /// <summary>The graph of a campaign, or null.</summary>
    internal CampaignGraph? GraphOf(CampaignId campaign) => _histories.GetValueOrDefault(campaign)?.Graph;

    /// <summary>
    /// Gives the latest graph of a campaign, which may grow, and may be archived while it is watched.
    /// </summary>
    internal Func<CampaignGraph> TrackGraph(CampaignId campaign)
    {
        ChangeHistory history = Require(campaign);
        return () => (_histories.GetValueOrDefault(campaign) ?? history).Graph;
    }

    /// <summary>The changes of one activity so far.</summary>
    internal IReadOnlyList<CampaignChange> HistoryOf(ActivityId activity) =>
        _histories.GetValueOrDefault(activity.Campaign)?.Of(activity.Index) ?? [];

    /// <summary>Up to <paramref name="count"/> changes after a number.</summary>
    internal IReadOnlyList<CampaignChange> Slice(CampaignId campaign, long after, int count) =>
        count == 0 ? [] : Require(campaign).From(after, count).Slice;

    /// <summary>The latest change of one activity, or null.</summary>
    internal CampaignChange? LastOf(ActivityId activity) =>
        _histories.GetValueOrDefault(activity.Campaign)?.LastOf(activity.Index);

    /// <summary>When an activity's latest attempt was reported as running, or null.</summary>
    internal long? RunningMicrosOf(ActivityId activity) =>
        _histories.GetValueOrDefault(activity.Campaign)?.RunningMicrosOf(activity.Index);

    /// <summary>The changes that completed activities with a warning, and are their latest.</summary>
    internal IReadOnlyList<CampaignChange> WarningsOf(CampaignId campaign) =>
        _histories.GetValueOrDefault(campaign)?.Warnings() ?? [];

    /// <summary>The agent to which an attempt was assigned, or null.</summary>
    internal AgentId? HolderOf(ActivityId activity, Attempt attempt) =>
        HistoryOf(activity).LastOrDefault(change => change.Attempt == attempt && change.Agent is not null)?.Agent;

    /// <summary>The attempt that has started the program of one, and under whose number its files are kept.</summary>
    internal Attempt RunOf(ActivityId activity, Attempt attempt) => attempt == Attempt.First ? attempt
        : HistoryOf(activity).Where(change => change.Facts.Cause == StatusCause.ProgramKept).Reverse()
            .Aggregate(attempt, (run, kept) => kept.Attempt == run ? new Attempt(run.Number - 1) : run);

    /// <summary>
    /// Streams the changes after a number until the campaign is final. A later retry needs a new watch.
    /// </summary>
    internal async IAsyncEnumerable<IReadOnlyList<CampaignChange>> ReadAsync(
        CampaignId campaign, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ChangeHistory history = Require(campaign);
        long next = Math.Max(0, after);
        while (true)
        {
            (IReadOnlyList<CampaignChange> slice, bool isFinal, Task more) = history.From(next, MaxSlice);
            next += slice.Count;
            if (slice.Count > 0)
            {
                yield return slice;
            }
            else if (isFinal)
            {
                yield break;
            }
            else
            {
                await more.WaitAsync(cancellationToken);
            }
        }
    }

    private ChangeHistory Require(CampaignId campaign) => _histories.GetValueOrDefault(campaign)
        ?? throw new SwarmException(ErrorCode.UnknownCampaign, $"campaign {campaign} was deleted meanwhile");

    /// <summary>The changes of one campaign.</summary>
    private sealed class ChangeHistory(CampaignGraph graph)
    {
        private readonly Lock _gate = new();
        private readonly List<CampaignChange> _changes = [];
        private readonly List<CampaignChange> _warnings = [];

        // The position of the latest change that has canceled each attempt.
        private readonly Dictionary<(int Activity, Attempt Attempt), int> _canceled = [];
        private CampaignChange?[] _last = new CampaignChange?[graph.Activities.Count];
        private long[] _runningMicros = new long[graph.Activities.Count];
        private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // The most changes that no waiting watcher wants. One that only awaits the end wants none of them.
        private long? _awaited;

        internal CampaignGraph Graph { get; private set; } = graph;

        internal int CanceledFigures { get; private set; }

        internal void Add(CampaignChange change)
        {
            TaskCompletionSource? signal = null;
            lock (_gate)
            {
                _changes.Add(change);
                if (change.Activity >= 0)
                {
                    _last[change.Activity] = change;
                    if (!change.State.IsFinal())
                    {
                        _runningMicros[change.Activity] =
                            change.State == ActivityState.Running ? change.BrokerMicros : 0;
                    }

                    if (change is { State: ActivityState.Completed, Message.Length: > 0 })
                    {
                        _warnings.Add(change);
                    }
                    else if (change is { State: ActivityState.Canceled, Agent: not null })
                    {
                        _canceled[(change.Activity, change.Attempt)] = _changes.Count - 1;
                        CanceledFigures += change.Figures is null ? 0 : 1;
                    }
                }

                if (_awaited is { } skipped && (_changes.Count > skipped || change.Activity < 0))
                {
                    _awaited = null;
                    signal = _more;
                    _more = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                }
            }

            signal?.SetResult();
        }

        internal void Add(AgentEvent.UsageReported usage)
        {
            int activity = usage.Activity.Index;
            lock (_gate)
            {
                if (_canceled.TryGetValue((activity, usage.Attempt), out int at) && usage.BelongsTo(_changes[at]))
                {
                    CampaignChange change = _changes[at] = _changes[at] with { Figures = usage.Used };
                    _last[activity] = _last[activity]!.Number == change.Number ? change : _last[activity];
                    CanceledFigures++;
                }
            }
        }

        internal void Grow(CampaignGraph grown)
        {
            lock (_gate)
            {
                Graph = grown;
                if (grown.Activities.Count > _last.Length)
                {
                    Array.Resize(ref _last, grown.Activities.Count + (_last.Length / 4));
                    Array.Resize(ref _runningMicros, _last.Length);
                }
            }
        }

        internal CampaignChange? LastOf(int activity)
        {
            lock (_gate)
            {
                return _last[activity];
            }
        }

        internal long? RunningMicrosOf(int activity)
        {
            lock (_gate)
            {
                return _runningMicros[activity] is > 0 and long micros ? micros : null;
            }
        }

        internal List<CampaignChange> Warnings()
        {
            lock (_gate)
            {
                return _warnings.FindAll(change => _last[change.Activity]!.Number == change.Number);
            }
        }

        internal List<CampaignChange> Of(int activity)
        {
            lock (_gate)
            {
                return _changes.FindAll(change => change.Activity == activity);
            }
        }

        internal (IReadOnlyList<CampaignChange> Slice, bool IsFinal, Task More) From(long next, int limit)
        {
            lock (_gate)
            {
                int count = (int)Math.Clamp(_changes.Count - next, 0, limit);
                bool isFinal = _changes.Count > 0 && _changes[^1] is { Activity: < 0 } last && last.State.IsFinal();
                _awaited = count == 0 ? Math.Min(next, _awaited ?? next) : _awaited;
                return (count > 0 ? _changes.GetRange((int)next, count) : [], isFinal, _more.Task);
            }
        }
    }
}
