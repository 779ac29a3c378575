using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Charts;

/// <summary>
/// A campaign's attempts over time, with a row for each agent. Its size is bounded: with more attempts, waiting
/// becomes a strip of counts, and then the bars become a stacked chart of counts too.
/// </summary>
public sealed class GanttChart
{
    private const int MaxBars = 800;
    private const int FewLanes = 6;
    private const int MaxLanesWithWaits = 32;
    private const int MaxLanes = 96;
    private const int MaxRows = 32;
    private const int MaxCriticalBars = 200;

    public GanttChart(CampaignTrace trace, IReadOnlyList<TracedActivity> criticalPath, TimeWindow window)
    {
        Window = window;
        Colors = new StepColors(trace);
        Dictionary<string, List<AttemptSpan>> byAgent = [];
        foreach (AttemptSpan span in AttemptSpan.AllOf(trace))
        {
            if (window.Overlaps(span.ReadyMicros, span.EndMicros))
            {
                if (!byAgent.TryGetValue(span.Attempt.Agent, out List<AttemptSpan>? spans))
                {
                    byAgent[span.Attempt.Agent] = spans = [];
                }

                spans.Add(span);
            }
        }

        (string Agent, List<AttemptSpan> Spans)[] groups = [.. Bounded(byAgent)];
        Bar[][]? bars = Pack(groups, withWaits: false, MaxLanes);

        // Lanes read as busy cores, so waits must not add many.
        int busyLanes = bars?.Sum(row => row.Select(bar => bar.Lane + 1).DefaultIfEmpty().Max()) ?? 0;
        Bar[][]? withWaits = Pack(groups, withWaits: true, Math.Clamp(2 * busyLanes, FewLanes, MaxLanesWithWaits));
        HasWaitsInBars = withWaits is not null;
        bars = withWaits ?? bars;
        IsBinned = bars is null;
        Rows = [.. groups.Select((group, i) => RowOf(group.Agent, group.Spans, bars?[i] ?? []))];

        Occupancy queued = new(window);
        foreach (TracedActivity activity in trace.Activities.Where(one => one.State == ActivityState.Queued))
        {
            queued.Add(activity.SinceMicros, trace.UntilMicros);
        }

        Unassigned = queued.Means();
        CriticalBars =
        [
            .. criticalPath
                .SelectMany((step, i) => step.Attempts
                    .Where(attempt => i == 0 || attempt == step.Latest
                        || attempt.AssignedMicros >= criticalPath[i - 1].Latest!.EndedMicros)
                    .Select(attempt => new AttemptSpan(step, attempt, trace.UntilMicros)))
                .Where(span => window.Overlaps(span.ReadyMicros, span.EndMicros))
                .OrderByDescending(span => span.EndMicros - span.ReadyMicros).Take(MaxCriticalBars)
                .OrderBy(span => span.ReadyMicros).Select(span => new Bar(span, 0)),
        ];
    }

    public TimeWindow Window { get; }

    public StepColors Colors { get; }

    /// <summary>Whether each bar includes its waiting time.</summary>
    public bool HasWaitsInBars { get; }

    /// <summary>Whether the rows have counts instead of bars.</summary>
    public bool IsBinned { get; }

    public IReadOnlyList<Row> Rows { get; }

    /// <summary>The number of activities that are ready and still have no agent, for each bin.</summary>
    public double[] Unassigned { get; }

    /// <summary>The attempts on the critical path; of a very long path, the longest ones.</summary>
    public IReadOnlyList<Bar> CriticalBars { get; }

    private static IEnumerable<(string, List<AttemptSpan>)> Bounded(Dictionary<string, List<AttemptSpan>> byAgent)
    {
        // Agents with unsuccessful attempts keep their own rows first.
        string[] ranked = byAgent.Count <= MaxRows ? [.. byAgent.Keys]
            : [.. byAgent.Keys.OrderByDescending(
                agent => (byAgent[agent].Any(span => span.IsWasted), byAgent[agent].Count))];
        IEnumerable<(string, List<AttemptSpan>)> rows =
            ranked.Take(MaxRows).Order(StringComparer.Ordinal).Select(agent => (agent, byAgent[agent]));
        return ranked.Length <= MaxRows ? rows : rows.Append(
            ($"{ranked.Length - MaxRows} more", [.. ranked.Skip(MaxRows).SelectMany(agent => byAgent[agent])]));
    }

    // Puts each attempt into the first free lane of its agent; null if that exceeds a bound.
    private Bar[][]? Pack((string Agent, List<AttemptSpan> Spans)[] groups, bool withWaits, int maxLanes)
    {
        List<Bar[]> rows = [];
        int room = MaxBars;
        foreach ((_, List<AttemptSpan> spans) in groups)
        {
            AttemptSpan[] shown =
                [.. spans.Where(span => Window.Overlaps(StartOf(span), span.EndMicros)).Take(room + 1)];
            if ((room -= shown.Length) < 0)
            {
                return null;
            }

            List<long> ends = [];
            rows.Add([.. shown.OrderBy(span => (StartOf(span), span.StartMicros)).Select(span => Place(span, ends))]);
            if ((maxLanes -= ends.Count) < 0)
            {
                return null;
            }
        }

        return [.. rows];

        long StartOf(AttemptSpan span) => withWaits ? span.ReadyMicros : span.StartMicros;

        Bar Place(AttemptSpan span, List<long> ends)
        {
            // A result reaches the log slightly after its agent has started the next attempt.
            long start = StartOf(span) + (Window.LengthMicros / 500);
            int lane = ends.FindIndex(end => end <= start);
            if (lane < 0)
            {
                lane = ends.Count;
                ends.Add(0);
            }

            ends[lane] = span.EndMicros;
            return new Bar(span, lane);
        }
    }

    private Row RowOf(string agent, List<AttemptSpan> spans, Bar[] bars)
    {
        Occupancy waiting = new(Window), staging = new(Window), running = new(Window), wasted = new(Window);
        Occupancy early = new(Window);
        Occupancy?[] steps = new Occupancy?[StepColors.Count];
        foreach (AttemptSpan span in spans)
        {
            (long start, long run) = (span.StartMicros, span.RunMicros);
            waiting.Add(span.ReadyMicros, start);
            early.Add(span.EarlyStaging.FromMicros, span.EarlyStaging.ToMicros);
            (span.IsWasted ? wasted : staging).Add(start, run);
            (span.IsWasted ? wasted : running).Add(run, span.EndMicros);
            if (IsBinned && !span.IsWasted)
            {
                (steps[Colors.Of(span.Activity)] ??= new Occupancy(Window)).Add(run, span.EndMicros);
            }
        }

        List<(int Color, double[] Running)> stacked = [];
        foreach ((int color, Occupancy? step) in steps.Index().Where(step => step.Item is not null))
        {
            stacked.Insert(0, (color, step!.Means(stacked.Count > 0 ? stacked[0].Running : null)));
        }

        double[] useful = running.Means();
        double[] busy = staging.Means(useful);
        return new Row(agent, spans.Count, bars, waiting.Means(), useful, busy, wasted.Means(busy))
        {
            Steps = stacked,
            EarlyStaging = early.Means(),
        };
    }

    public sealed record Bar(AttemptSpan Span, int Lane);

    /// <summary>One agent. The last three series are cumulative, for stacking.</summary>
    public sealed record Row(
        string Agent, int Attempts, IReadOnlyList<Bar> Bars, double[] Waiting, double[] Running, double[] WithStaging,
        double[] WithWasted)
    {
        /// <summary><see cref="Running"/> by colour in a binned chart: cumulative, highest first.</summary>
        public IReadOnlyList<(int Color, double[] Running)> Steps { get; init; } = [];

        /// <summary>The part of <see cref="Waiting"/> that is batch jobs fetching their inputs.</summary>
        public required double[] EarlyStaging { get; init; }

        public int Lanes => Bars.Count == 0 ? 1 : Bars.Max(bar => bar.Lane) + 1;
    }
}
