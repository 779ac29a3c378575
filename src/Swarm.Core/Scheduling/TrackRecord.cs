using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Scheduling;

/// <summary>
/// What the log shows of each agent, against which its bids are held: what it holds, and how long its runs took where
/// they were expected to take so long. An agent may say that it is fast and free; it is believed as far as its record
/// goes.
/// </summary>
/// <remarks>
/// A run is timed from its assignment to its end, both as the broker stored them, so nobody can make up a figure. What
/// all agents' runs take longer than expected is no agent's fault: each is compared with the median of all, and only
/// what is more than twice as much counts. Runs that were brief, had to wait or had to fetch something tell nothing.
/// </remarks>
internal sealed class TrackRecord(CoreSettings settings, RunHistory history)
{
    private const int OwnRuns = 5;
    private const int FewestRuns = 3;
    private const int AllRuns = 63;
    private const int Tolerated = 2;
    private const long BriefMicros = 100_000;

    // Nobody teaches others by a higher speed before its runs show it.
    private const long PlausiblePermille = 4_000;
    private const long GraceMicros = 1_000_000;

    private readonly Dictionary<AgentId, Record> _records = [];
    private readonly RecentValues _all = new(AllRuns);

    // The last successful runs at members that are not slow, brought to speed 1.
    private RecentRuns _reference;
    private RunStart _lastStart = new(null, 0, 0, Resources.OneCore);

    /// <summary>An attempt is open at an agent.</summary>
    internal void OnOpened(CampaignRecord campaign, int index, Member holder, long brokerMicros)
    {
        if (!_records.TryGetValue(holder.Agent, out Record? record))
        {
            _records[holder.Agent] = record = new Record(settings.UnknownRunMicros);
        }

        // What has to wait there for memory or an accelerator keeps no core busy meanwhile.
        Resources needs = campaign.Spec(index).Resources;
        record.HeldMemoryBytes += needs.MemoryBytes;
        record.HeldGpus += needs.Gpus;
        HeldRun run = new(StartOf(campaign.Graph, index, needs, brokerMicros), index)
        {
            IsStuck = record.IsStuck(needs, holder.Capabilities.Resources),
        };
        record.HeldMilliCores += run.MilliCores;
        record.Add(run with
        {
            IsTelling = run.MilliCores > 0 && record.HeldMilliCores <= holder.Capabilities.Resources.MilliCores
                && IsAtHand(campaign, index, holder),
        });
    }

    /// <summary>A run ended well, by the word of the agent that held it.</summary>
    /// <returns>How long it took at speed 1, in microseconds, as far as that can be believed.</returns>
    internal long OnEndedWell(EndedRun run, Member? holder, long brokerMicros)
    {
        if (holder is null || !_records.TryGetValue(run.Agent, out Record? record)
            || record.PlaceOf(new ActivityId(run.Graph.Id, run.Index)) is not (>= 0 and var place))
        {
            return run.Micros;
        }

        HeldRun held = record.Held[place];
        long speed = holder.Capabilities.SpeedPermille;
        long took = brokerMicros - held.SinceMicros;
        (CampaignId, int) kind = (run.Graph.Id, run.Graph.Kind(run.Index));
        record.Recent = record.Recent.With(kind, took);
        _reference = speed >= 1000 ? _reference.With(kind, Scale(took, speed, 1000)) : _reference;
        if (held.IsTelling && held.ExpectedMicros >= BriefMicros)
        {
            record.Took.Add(Scale(took, speed, held.ExpectedMicros));
            _all.Add(Scale(took, speed, held.ExpectedMicros));
        }

        record.MeanMicros += (Scale(held.ExpectedMicros, 1000, SpeedOf(holder)) - record.MeanMicros) / 8;
        long shown = record.Took.Count < FewestRuns ? Math.Min(speed, PlausiblePermille) : SpeedOf(holder);
        return Scale(Math.Min(run.Micros, Scale(took, speed, 1000)), shown, speed);
    }

    /// <summary>An attempt is no longer open.</summary>
    internal void OnClosed(ActivityId activity, AgentId holder, long brokerMicros)
    {
        if (_records.TryGetValue(holder, out Record? record) && record.PlaceOf(activity) is >= 0 and var place)
        {
            HeldRun held = record.Held[place];
            record.HeldMilliCores -= held.MilliCores;
            record.HeldMemoryBytes -= held.Needs.MemoryBytes;
            record.HeldGpus -= held.Needs.Gpus;
            record.ClosedMicros = brokerMicros;
            record.RemoveAt(place);
        }
    }

    /// <summary>How fast a member is, 1000 being the reference: as it says, or as its runs show.</summary>
    internal int SpeedOf(Member member)
    {
        int said = Math.Max(1, member.Capabilities.SpeedPermille);
        if (!_records.TryGetValue(member.Agent, out Record? record) || record.Took.Count < FewestRuns)
        {
            return said;
        }

        long usual = Math.Max(1, _all.Median);
        return record.Took.Median <= Tolerated * usual ? said
            : (int)Math.Max(1, Scale(said, usual, record.Took.Median));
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

        long atSpeedOne = history.Expect(graph, index, 1000);
        return Math.Min(expectedMicros, Math.Max(atSpeedOne, Scale(atSpeedOne, own.MeanMicros, _reference.MeanMicros)));
    }

    /// <summary>Whether a member is faster than that. No record makes it faster than it says.</summary>
    internal bool IsFaster(Member member, int speedPermille) =>
        Math.Max(1, member.Capabilities.SpeedPermille) > speedPermille && SpeedOf(member) > speedPermille;

    /// <summary>
    /// What a member can take at most, in thousandths of a core: what it offers and a little ahead, without what it
    /// holds and cannot have ended yet.
    /// </summary>
    internal long MostRoom(Member member, long brokerMicros)
    {
        long offered = member.Capabilities.Resources.MilliCores;
        if (!_records.TryGetValue(member.Agent, out Record? record))
        {
            return offered;
        }

        long lanes = Math.Max(1, offered / 1000);
        long ahead = Math.Min(settings.MaxAhead, 2 * lanes * settings.AheadMicros / Math.Max(1, record.MeanMicros));
        long held = 0;
        int speed = SpeedOf(member);
        foreach (HeldRun run in record.Held)
        {
            held += brokerMicros - run.SinceMicros < Scale(run.ExpectedMicros, 500, speed) ? run.MilliCores : 0;
        }

        return offered + (ahead * 1000) - held;
    }

    /// <summary>
    /// Whether what a member holds, or held until a moment ago, explains that it has no room for so many cores: nobody
    /// waits for who only says so.
    /// </summary>
    internal bool IsBusyFor(Member member, int milliCores, long brokerMicros)
    {
        int offered = member.Capabilities.Resources.MilliCores;
        return _records.TryGetValue(member.Agent, out Record? record)
            && (record.HeldMilliCores >= offered / 2
                || record.HeldMilliCores + milliCores > offered
                || brokerMicros - record.ClosedMicros <= GraceMicros);
    }

    /// <summary>When a member's cores become free by what it holds.</summary>
    internal LaneBoard LanesOf(Member member, long brokerMicros)
    {
        LaneBoard lanes = new(member.Capabilities.Resources.MilliCores);
        if (!_records.TryGetValue(member.Agent, out Record? record))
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
        ResourceTimeline timeline = new(member.Capabilities.Resources);
        int speed = SpeedOf(member);
        foreach (HeldRun run in _records.GetValueOrDefault(member.Agent)?.Held ?? [])
        {
            if (run.Graph is not null)
            {
                timeline.Add(
                    run.Needs, Scale(run.ExpectedMicros, 1000, speed), Math.Max(0, brokerMicros - run.SinceMicros));
            }
        }

        return timeline;
    }

    // What one entry opens mostly begins alike.
    private RunStart StartOf(CampaignGraph graph, int index, Resources needs, long brokerMicros)
    {
        RunStart start = new(graph, brokerMicros, history.Expect(graph, index, 1000), needs);
        return _lastStart = start == _lastStart ? _lastStart : start;
    }

    private static long Scale(long value, long by, long per) =>
        (long)Int128.Min(long.MaxValue / 4, (Int128)value * by / Math.Max(1, per));

    // Whether nothing has to be fetched: all it reads was made there.
    private static bool IsAtHand(CampaignRecord campaign, int index, Member holder) =>
        campaign.Graph.Activities[index].Inputs.All(input =>
            input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
            && campaign.Activities[producer].Holder.Agent == holder.Agent);

    /// <summary>A fast-moving mean of the latest runs of one kind; a run of another kind starts it again.</summary>
    private readonly record struct RecentRuns((CampaignId, int) Kind, long MeanMicros)
    {
        internal RecentRuns With((CampaignId, int) kind, long micros) =>
            new(kind, kind == Kind ? (MeanMicros + micros) / 2 : micros);
    }

    /// <summary>What is known of one agent.</summary>
    private sealed class Record(long meanMicros)
    {
        private const int Few = 16;

        private int _free = -1;
        private int _open;

        /// <summary>
        /// Its open attempts. Each takes the place that was left last; a free place takes no cores.
        /// </summary>
        internal List<HeldRun> Held { get; } = [];

        internal long HeldMilliCores { get; set; }

        /// <summary>The memory that all it holds needs together.</summary>
        internal long HeldMemoryBytes { get; set; }

        /// <summary>The accelerators that all it holds needs together.</summary>
        internal long HeldGpus { get; set; }

        internal long ClosedMicros { get; set; }

        /// <summary>Its last successful runs.</summary>
        internal RecentRuns Recent { get; set; }

        /// <summary>What its runs were expected to take there, a moving mean.</summary>
        internal long MeanMicros { get; set; } = meanMicros;

        /// <summary>Whether what it was given last has to wait there for what it needs besides cores.</summary>
        internal bool IsStuck(Resources needs, Resources offered) =>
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
            if (--_open == 0 && Held.Count > Few)
            {
                // There is one such list for each agent at each agent.
                Held.Clear();
                Held.Capacity = 0;
                _free = -1;
            }
        }

        /// <summary>The place of an activity among those it holds; -1 when it does not hold it.</summary>
        internal int PlaceOf(ActivityId activity)
        {
            int place = Held.Count - 1;
            while (place >= 0 && (Held[place].Index != activity.Index || Held[place].Graph?.Id != activity.Campaign))
            {
                place--;
            }

            return place;
        }

        /// <summary>How long its last runs took against what was expected, in thousandths.</summary>
        internal RecentValues Took { get; } = new(OwnRuns);
    }

    /// <summary>How an attempt was opened; the same object for all that began alike, for they are many.</summary>
    /// <param name="Graph">Its campaign; null before there was any.</param>
    /// <param name="SinceMicros">Since when it is open, by the broker's clock.</param>
    /// <param name="ExpectedMicros">How long it was expected to run at speed 1.</param>
    /// <param name="Needs">What it needs.</param>
    private sealed record RunStart(CampaignGraph? Graph, long SinceMicros, long ExpectedMicros, Resources Needs);

    /// <summary>An open attempt.</summary>
    /// <param name="Start">How it was opened; null in a place that is free.</param>
    /// <param name="Index">Its activity; in a free place the one that is free after it, or -1.</param>
    private readonly record struct HeldRun(RunStart? Start, int Index)
    {
        /// <summary>Its campaign; null in a place that is free.</summary>
        internal CampaignGraph? Graph => Start?.Graph;

        /// <summary>Since when, by the broker's clock.</summary>
        internal long SinceMicros => Start?.SinceMicros ?? 0;

        /// <summary>How long it was expected to run at speed 1.</summary>
        internal long ExpectedMicros => Start?.ExpectedMicros ?? 0;

        /// <summary>Whether it had to wait for something else than cores.</summary>
        internal bool IsStuck { get; init; }

        /// <summary>Whether it could begin at once, so that its length tells how fast the agent is.</summary>
        internal bool IsTelling { get; init; }

        /// <summary>What it needs.</summary>
        internal Resources Needs => Start!.Needs;

        /// <summary>How much of its agent it takes.</summary>
        internal int MilliCores => IsStuck || Graph is null ? 0 : Needs.MilliCores;
    }
}
