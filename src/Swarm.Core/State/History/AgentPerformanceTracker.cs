using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.State.History;

/// <summary>
/// Each agent's load and measured speed according to the log, against which its bids are checked. An agent's claim to
/// be fast or free is accepted only as far as the log supports it.
/// </summary>
/// <remarks>
/// A run is timed from the broker timestamps of its assignment and its result, so the time cannot be forged. It is
/// compared with <see cref="LikeRuns"/>, or before protocol 20 with the median of all runs, and only a factor above two
/// counts. Runs that were short, queued or had to fetch inputs are ignored.
/// </remarks>
internal sealed partial class AgentPerformanceTracker(CoreSettings settings, RunHistory history)
{
    private const int OwnRuns = 5;
    private const int MinRuns = 3;
    private const int AllRuns = 63;
    private const int ToleratedSlowdown = 2;
    private const long BriefMicros = 100_000;

    // A higher claimed speed affects the shared estimates only once the agent's runs confirm it.
    private const long PlausiblePermille = 4_000;
    private const long GraceMicros = 1_000_000;

    private readonly Dictionary<AgentId, AgentRecord> _records = [];
    private readonly MovingMedian _all = new(AllRuns);

    // The last successful runs at members that are not slow, brought to speed 1.
    private RecentRuns _reference;
    private RunStart _lastStart = new(null, 0, 0, Resources.OneCore);
    private int _protocol;

    /// <summary>Null before protocol 20.</summary>
    internal LikeRuns? Like { get; private set; }

    /// <summary>Sets the protocol version of the next entry. Ratings under the older rule are dropped.</summary>
    internal void BeginEntry(int protocol)
    {
        _protocol = protocol;
        if (Like is null && protocol >= ProtocolVersion.LikeWork)
        {
            Like = new LikeRuns();
            foreach (AgentRecord record in _records.Values)
            {
                record.RunRatios = new MovingMedian(OwnRuns);
            }
        }
    }

    /// <summary>Records an attempt that was opened at a member.</summary>
    internal void OnOpened(CampaignRecord campaign, int index, Member holder, long brokerMicros)
    {
        if (!_records.TryGetValue(holder.Agent, out AgentRecord? record))
        {
            _records[holder.Agent] = record = new AgentRecord(settings.UnknownRunMicros);
        }

        // A run that waits for memory or a GPU uses no core.
        bool isJob = holder.Capabilities.Submits(campaign.Spec(index));
        Resources needs = isJob ? new(0) : campaign.Spec(index).HeldResources;
        record.HeldMemoryBytes += needs.MemoryBytes;
        record.HeldGpus += needs.Gpus;
        HeldRun run = new(StartOf(campaign.Graph, index, needs, brokerMicros), index)
        {
            IsBlocked = record.IsBlocked(needs, holder.Capabilities.Total),
        };
        record.HeldMilliCores += run.MilliCores;
        record.Add(run with
        {
            IsSpeedSample = run.MilliCores > 0 && record.HeldMilliCores <= holder.Capabilities.Total.MilliCores
                && HasLocalInputs(campaign, index, holder),
        });
    }

    /// <summary>Records a reported success.</summary>
    /// <returns>The run time at speed 1 in microseconds, capped at what the log supports.</returns>
    internal long OnSucceeded(EndedRun run, Member? holder, long brokerMicros)
    {
        if (holder is null || !_records.TryGetValue(run.Agent, out AgentRecord? record)
            || record.IndexOf(new ActivityId(run.Graph.Id, run.Index)) is not (>= 0 and var place))
        {
            return run.Micros;
        }

        HeldRun held = record.Held[place];
        long speed = holder.Capabilities.SpeedPermille;
        long took = brokerMicros - held.SinceMicros;
        (CampaignId, int) kind = (run.Graph.Id, run.Graph.Kind(run.Index));
        record.Recent = record.Recent.With(kind, took);
        _reference = speed >= 1000 ? _reference.With(kind, Scale(took, speed, 1000)) : _reference;
        bool isSample = held.IsSpeedSample && held.ExpectedMicros >= BriefMicros;
        if (isSample && Like is null)
        {
            record.RunRatios.Add(Scale(took, speed, held.ExpectedMicros));
            _all.Add(Scale(took, speed, held.ExpectedMicros));
        }
        else if (isSample && took >= BriefMicros
            && Like!.Add(run.Graph, run.Index, run.Agent, Scale(took, speed, 1000)) is { } ratio)
        {
            record.RunRatios.Add(ratio);
        }

        long shown = record.RunRatios.Count < MinRuns ? Math.Min(speed, PlausiblePermille) : SpeedOf(holder);
        long supported = Scale(Math.Min(run.Micros, Scale(took, speed, 1000)), shown, speed);

        // The first run of a kind becomes its expected time. What was expected before that is only a guess.
        // A mean needs no size model, which would be fitted anew for each run of an entry.
        long expected = _protocol < ProtocolVersion.UnseenKinds ? held.ExpectedMicros
            : !history.IsKnown(run.Graph, run.Index) ? supported
            : history.ExpectedMicros(run.Graph, run.Index, 1000, usesNames: false);
        record.MeanMicros += (Scale(expected, 1000, SpeedOf(holder)) - record.MeanMicros) / 8;
        return supported;
    }

    /// <summary>Records an attempt that was closed.</summary>
    internal void OnClosed(ActivityId activity, AgentId holder, long brokerMicros)
    {
        if (_records.TryGetValue(holder, out AgentRecord? record) && record.IndexOf(activity) is >= 0 and var place)
        {
            HeldRun held = record.Held[place];
            record.HeldMilliCores -= held.MilliCores;
            record.HeldMemoryBytes -= held.Needs.MemoryBytes;
            record.HeldGpus -= held.Needs.Gpus;
            record.ClosedMicros = brokerMicros;
            record.RemoveAt(place);
        }
    }

    /// <summary>
    /// A member's speed, with 1000 as the reference: its claimed speed, unless its runs show it to be slower.
    /// </summary>
    internal int SpeedOf(Member member)
    {
        int claimed = Math.Max(1, member.Capabilities.SpeedPermille);
        if (!_records.TryGetValue(member.Agent, out AgentRecord? record) || record.RunRatios.Count < MinRuns)
        {
            return claimed;
        }

        long median = Like is null ? Math.Max(1, _all.Median) : 1000;
        return record.RunRatios.Median <= ToleratedSlowdown * median ? claimed
            : (int)Math.Max(1, Scale(claimed, median, record.RunRatios.Median));
    }

    /// <summary>
    /// Lowers the expected run time at a slow member whose last runs of this kind were not that much slower than the
    /// others', at most to the time at speed 1. A configured speed is only a guess for one program. Where the author
    /// gave times, the activities of a kind may differ, so earlier runs prove nothing.
    /// </summary>
    internal long Corrected(long expectedMicros, AgentId agent, CampaignGraph graph, int index)
    {
        (CampaignId, int) kind = (graph.Id, graph.Kind(index));
        if (graph.Activities[index].ExpectedTime is not null || _reference.Kind != kind
            || _records.GetValueOrDefault(agent)?.Recent is not { } own || own.Kind != kind)
        {
            return expectedMicros;
        }

        long atSpeedOne = history.ExpectedMicros(graph, index, 1000);
        return Math.Min(expectedMicros, Math.Max(atSpeedOne, Scale(atSpeedOne, own.MeanMicros, _reference.MeanMicros)));
    }

    /// <summary>
    /// Whether a member is faster than a given speed. Its measured speed never exceeds its claimed speed.
    /// </summary>
    internal bool IsFaster(Member member, int speedPermille) =>
        Math.Max(1, member.Capabilities.SpeedPermille) > speedPermille && SpeedOf(member) > speedPermille;

    /// <summary>
    /// The largest plausible budget of a member, in millicores: its cores plus prefetch, minus its open attempts that
    /// cannot have finished yet.
    /// </summary>
    internal long MaxBudget(Member member, long brokerMicros)
    {
        long offered = member.Capabilities.Total.MilliCores;
        if (!_records.TryGetValue(member.Agent, out AgentRecord? record))
        {
            return offered;
        }

        long lanes = Math.Max(1, offered / 1000);
        long depth = record.MeanMicros <= settings.AheadMicros ? CoreSettings.BacklogFactor : 2;
        long ahead = Math.Min(settings.MaxAhead, depth * lanes * settings.AheadMicros / Math.Max(1, record.MeanMicros));
        long held = 0;
        int speed = SpeedOf(member);
        foreach (HeldRun run in record.Held)
        {
            held += brokerMicros - run.SinceMicros < Scale(run.ExpectedMicros, 500, speed) ? run.MilliCores : 0;
        }

        return offered + (ahead * 1000) - held;
    }

    /// <summary>
    /// Whether a member's current or just-closed attempts explain its lack of free cores. The scheduler does not wait
    /// for a member that only claims to be busy.
    /// </summary>
    internal bool IsBusyFor(Member member, int milliCores, long brokerMicros)
    {
        int offered = member.Capabilities.Total.MilliCores;
        return _records.TryGetValue(member.Agent, out AgentRecord? record)
            && (record.HeldMilliCores >= offered / 2
                || record.HeldMilliCores + milliCores > offered
                || brokerMicros - record.ClosedMicros <= GraceMicros);
    }

    /// <summary>When a member's cores become free, according to its open attempts.</summary>
    internal LaneSchedule LanesOf(Member member, long brokerMicros)
    {
        LaneSchedule lanes = new(member.Capabilities.Total.MilliCores);
        if (!_records.TryGetValue(member.Agent, out AgentRecord? record))
        {
            return lanes;
        }

        int speed = SpeedOf(member);
        foreach (HeldRun run in record.Held)
        {
            long ran = Math.Max(0, brokerMicros - run.SinceMicros);
            lanes.Take(run.MilliCores, Math.Max(Scale(run.ExpectedMicros, 1000, speed) - ran, ran / 4));
        }

        return lanes;
    }

    /// <summary>When a member's open attempts release their resources.</summary>
    internal ResourceTimeline TimelineOf(Member member, long brokerMicros)
    {
        ResourceTimeline timeline = new(member.Capabilities.Total);
        int speed = SpeedOf(member);
        foreach (HeldRun run in _records.GetValueOrDefault(member.Agent)?.Held ?? [])
        {
            if (run.Campaign is not null)
            {
                timeline.Add(
                    run.Needs, Scale(run.ExpectedMicros, 1000, speed), Math.Max(0, brokerMicros - run.SinceMicros));
            }
        }

        return timeline;
    }

    /// <summary>A member's open attempts, with their expected run times there and their ages.</summary>
    internal IEnumerable<(Resources Needs, long ExpectedMicros, long RanMicros)> RunsOf(
        Member member, long brokerMicros)
    {
        int speed = SpeedOf(member);
        return from run in _records.GetValueOrDefault(member.Agent)?.Held ?? []
               where run.Campaign is not null
               select (run.Needs, Scale(run.ExpectedMicros, 1000, speed), Math.Max(0, brokerMicros - run.SinceMicros));
    }

    /// <summary>An agent's open attempts that were opened by a broker time.</summary>
    internal IEnumerable<(ActivityId Activity, Resources Needs)> OpenedBy(AgentId agent, long brokerMicros) =>
        from run in _records.GetValueOrDefault(agent)?.Held ?? []
        where run.Campaign is not null && run.SinceMicros <= brokerMicros
        select (new ActivityId(run.Campaign!.Value, run.Index), run.Needs);

    /// <summary>Drops the reference to a campaign that may have left memory.</summary>
    internal void ClearCaches() => _lastStart = _lastStart with { Campaign = null };

    // Attempts opened by one entry are usually alike, so they share one object.
    private RunStart StartOf(CampaignGraph graph, int index, Resources needs, long brokerMicros)
    {
        RunStart start = new(graph.Id, brokerMicros, history.ExpectedMicros(graph, index, 1000), needs);
        return _lastStart = start == _lastStart ? _lastStart : start;
    }

    private static long Scale(long value, long by, long per) =>
        (long)Int128.Min(long.MaxValue / 4, (Int128)value * by / Math.Max(1, per));

    // Whether all inputs were produced at the holder, so that nothing has to be fetched.
    private static bool HasLocalInputs(CampaignRecord campaign, int index, Member holder) =>
        campaign.Graph.Activities[index].Inputs.All(input =>
            input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
            && campaign.Activities[producer].Holder.Agent == holder.Agent);

    /// <summary>A fast-moving mean of the latest runs of one kind; a run of another kind starts it again.</summary>
    private readonly record struct RecentRuns((CampaignId, int) Kind, long MeanMicros)
    {
        internal RecentRuns With((CampaignId, int) kind, long micros) =>
            new(kind, kind == Kind ? (MeanMicros + micros) / 2 : micros);
    }

    /// <summary>The state of one agent.</summary>
    private sealed partial class AgentRecord(long meanMicros)
    {
        private const int MaxRetainedSlots = 16;

        private int _free = -1;
        private int _open;

        /// <summary>
        /// Its open attempts, with a free list that reuses the most recently freed slot. A free slot uses no cores.
        /// </summary>
        internal List<HeldRun> Held { get; } = [];

        internal long HeldMilliCores { get; set; }

        /// <summary>The total memory of its open attempts.</summary>
        internal long HeldMemoryBytes { get; set; }

        /// <summary>The total GPUs of its open attempts.</summary>
        internal long HeldGpus { get; set; }

        internal long ClosedMicros { get; set; }

        /// <summary>Its last successful runs.</summary>
        internal RecentRuns Recent { get; set; }

        /// <summary>The moving average of its runs' expected times.</summary>
        internal long MeanMicros { get; set; } = meanMicros;

        /// <summary>Whether its newest attempt has to wait for memory or GPUs.</summary>
        internal bool IsBlocked(Resources needs, Resources offered) =>
            (needs.MemoryBytes > 0 && HeldMemoryBytes > offered.MemoryBytes)
            || (needs.Gpus > 0 && HeldGpus > offered.Gpus);

        internal void Add(HeldRun run)
        {
            _open++;
            if (_free < 0)
            {
                Held.Add(run);
                return;
            }

            int place = _free;
            _free = Held[place].Index;
            Held[place] = run;
        }

        internal void RemoveAt(int place)
        {
            Held[place] = new HeldRun(null, _free);
            _free = place;
            if (--_open == 0 && Held.Count > MaxRetainedSlots)
            {
                // Release the memory: every agent keeps one such list for every agent.
                Held.Clear();
                Held.Capacity = 0;
                _free = -1;
            }
        }

        /// <summary>The slot of an activity's open attempt, or -1.</summary>
        internal int IndexOf(ActivityId activity)
        {
            int place = Held.Count - 1;
            while (place >= 0 && (Held[place].Index != activity.Index || Held[place].Campaign != activity.Campaign))
            {
                place--;
            }

            return place;
        }

        /// <summary>The times of its recent runs, in thousandths of what they are compared with.</summary>
        internal MovingMedian RunRatios { get; set; } = new(OwnRuns);
    }

    /// <summary>The start of an attempt, shared by all attempts that started alike in order to save memory.</summary>
    /// <param name="Campaign">Its campaign; null only in the initial placeholder.</param>
    /// <param name="SinceMicros">When it was opened, in broker time.</param>
    /// <param name="ExpectedMicros">Its expected run time at speed 1.</param>
    /// <param name="Needs">Its resources.</param>
    private sealed record RunStart(CampaignId? Campaign, long SinceMicros, long ExpectedMicros, Resources Needs);

    /// <summary>An open attempt, or a free slot.</summary>
    /// <param name="Start">Its start; null in a free slot.</param>
    /// <param name="Index">Its activity; in a free slot, the next free slot or -1.</param>
    private readonly record struct HeldRun(RunStart? Start, int Index)
    {
        /// <summary>Its campaign; null in a free slot.</summary>
        internal CampaignId? Campaign => Start?.Campaign;

        /// <summary>When it was opened, in broker time.</summary>
        internal long SinceMicros => Start?.SinceMicros ?? 0;

        /// <summary>Its expected run time at speed 1.</summary>
        internal long ExpectedMicros => Start?.ExpectedMicros ?? 0;

        /// <summary>Whether it had to wait for memory or GPUs.</summary>
        internal bool IsBlocked { get; init; }

        /// <summary>Whether it could start at once, so that its duration measures the agent's speed.</summary>
        internal bool IsSpeedSample { get; init; }

        internal Resources Needs => Start!.Needs;

        /// <summary>The millicores that it occupies.</summary>
        internal int MilliCores => IsBlocked || Campaign is null ? 0 : Needs.MilliCores;
    }
}
