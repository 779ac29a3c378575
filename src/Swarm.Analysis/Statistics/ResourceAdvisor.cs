using System.Globalization;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>Compares the requests of a kind of activity with its use, and suggests better ones.</summary>
/// <remarks>
/// It suggests the cores that were used at the 95th percentile, 1.5 times the peak memory, and twice a time limit that
/// was reached or nearly reached. While an activity has run without completing, it only suggests raising a request,
/// because that run's true needs are unknown.
/// </remarks>
internal static class ResourceAdvisor
{
    private const long Mebibyte = 1 << 20;
    private const long NotableMemoryBytes = 256 * Mebibyte;
    private const long MinMeasuredRunMicros = 1_000_000;
    private const double Headroom = 1.5;
    private const int MaxRequestsShown = 5;

    /// <summary>The figures of a kind. If its activities differ in their requests, each is judged apart.</summary>
    internal static ResourceUse Of(
        ActivityKind kind, IReadOnlyList<TracedActivity> activities, KindPrediction? baseline, long nowMicros)
    {
        ResourceUse whole = WithGranted(Compare(kind, activities, baseline, nowMicros), activities);
        TracedActivity[][] requests =
        [
            .. activities.GroupBy(one => (one.Definition.Needs, one.Definition.TimeLimitMicros))
                .Select(same => same.ToArray()),
        ];
        if (requests.Length <= 1)
        {
            return whole;
        }

        // The baseline mixes the requests too.
        string[] advice =
        [
            .. from same in requests
               let suggestion = Compare(kind, same, null, nowMicros).Suggestion
               where suggestion.Length > 0
               orderby same.Any(one => one.State == ActivityState.Failed) descending
               select $"({Printable.Of(same[0].Name)}{(same.Length > 1 ? $" and {same.Length - 1} more" : "")}) "
                   + suggestion,
        ];
        return whole with
        {
            Suggested = null,
            SuggestedTimeLimitMicros = 0,
            Suggestion = string.Join("; ", advice.Take(MaxRequestsShown))
                + (advice.Length > MaxRequestsShown ? $"; and {advice.Length - MaxRequestsShown} more" : ""),
        };
    }

    // Advice is about what is declared, but the figures show what the attempts got.
    private static ResourceUse WithGranted(ResourceUse use, IReadOnlyList<TracedActivity> activities)
    {
        (long MemoryBytes, long LimitMicros)[] got = !activities.Any(one => one.Definition.Ceiling != default) ? [] :
        [
            .. from activity in activities
               from attempt in activity.Attempts
               where attempt.Figures is { IsReused: false, RunMicros: > 0 }
               select attempt.RequestOf(activity),
        ];
        return got.Length == 0 ? use : use with
        {
            Requested = use.Requested with { MemoryBytes = got.Max(one => one.MemoryBytes) },
            TimeLimitMicros = got.Max(one => one.LimitMicros),
        };
    }

    private static ResourceUse Compare(
        ActivityKind kind, IReadOnlyList<TracedActivity> activities, KindPrediction? baseline, long nowMicros)
    {
        (int cores, long memory, int gpus, long limit) = (0, 0, 0, 0);
        (long peak, long longest, int runs, bool ranOutOfMemory, bool timedOut) = (0, 0, 0, false, false);
        List<long> used = [];
        (bool isPartial, bool keepsMemory) = (false, false);
        foreach (TracedActivity activity in activities)
        {
            Resources needs = activity.Definition.Needs;
            (cores, gpus) = (Math.Max(cores, needs.MilliCores), Math.Max(gpus, needs.Gpus));
            memory = Math.Max(memory, needs.MemoryBytes);
            limit = Math.Max(limit, activity.Definition.TimeLimitMicros);

            // A generous ceiling of automatic requests costs nothing.
            keepsMemory |= activity.Definition.Ceiling.MemoryBytes > 0;

            // One that has run without completing may be the largest.
            isPartial |= activity.State != ActivityState.Completed
                && activity.Attempts.Any(attempt => attempt.RunningMicros > 0);
            foreach (TracedAttempt attempt in activity.Attempts.Where(one => !one.WasUndersized(activity)))
            {
                ranOutOfMemory |= attempt.Code == ErrorCode.OutOfMemory;

                // A walltime may be shorter than the time limit.
                timedOut |= attempt.Code == ErrorCode.TimedOut && (attempt.Facts.Cause != StatusCause.WallTimeEnded
                    || attempt.RunMicros(nowMicros) >= activity.Definition.TimeLimitMicros);
                peak = Math.Max(peak, attempt.Figures?.Usage.PeakMemoryBytes ?? 0);
                if (attempt.Outcome() == AttemptOutcome.Succeeded)
                {
                    runs++;
                    keepsMemory |= attempt.Figures is not { Usage.PeakMemoryBytes: > 0 };
                    longest = Math.Max(longest, attempt.RunMicros(nowMicros));
                    if (attempt.Figures is { RunMicros: >= MinMeasuredRunMicros, Usage.CpuMicros: > 0 } figures)
                    {
                        used.Add((long)Math.Min(1e9, 1000.0 * figures.Usage.CpuMicros / figures.RunMicros));
                    }
                }
            }
        }

        ResourceUse use = new(kind, new Resources(cores, memory, gpus), limit)
        {
            UsedMilliCores = (int)Distribution.Of(used).P95,
            PeakMemoryBytes = peak,
            LongestRunMicros = longest,
        };
        baseline = runs < KindPrediction.EnoughRuns ? baseline : null;
        List<string> reasons = [];
        Resources suggested = new(
            Cores(use, isPartial, reasons),
            Memory(use, baseline, ranOutOfMemory, runs > 0, isPartial || keepsMemory, reasons),
            gpus);
        long time = TimeLimit(use, baseline, timedOut, reasons);
        return reasons.Count == 0 ? use : use with
        {
            Suggested = suggested == use.Requested ? null : suggested,
            SuggestedTimeLimitMicros = time,
            Suggestion = $"{string.Join("; ", reasons)}: use {(suggested == use.Requested ? "" : NeedsCall(suggested))}"
                + (time > 0 ? WithinCall(time) : ""),
        };
    }

    /// <summary>The SDK call that makes a request.</summary>
    internal static string NeedsCall(Resources needs)
    {
        string memory = needs.MemoryBytes % (1024 * Mebibyte) == 0
            ? $"{needs.MemoryBytes >> 30}GiB" : $"{(needs.MemoryBytes + Mebibyte - 1) / Mebibyte}MiB";
        return string.Create(CultureInfo.InvariantCulture, $".Needs(cores: {needs.Cores:0.###}")
            + (needs.MemoryBytes > 0 ? $", memory: \"{memory}\"" : "")
            + (needs.Gpus > 0 ? $", gpus: {needs.Gpus})" : ")");
    }

    /// <summary>The SDK call that sets a time limit.</summary>
    internal static string WithinCall(long micros) => micros % 60_000_000 == 0
        ? $".Within(TimeSpan.FromMinutes({micros / 60_000_000}))"
        : $".Within(TimeSpan.FromSeconds({(micros + 999_999) / 1_000_000}))";

    /// <summary>A request with headroom above a peak, as a round number.</summary>
    internal static long MemoryFor(long peakBytes)
    {
        double wanted = Math.Min(peakBytes * Headroom, 1L << 60);
        long step = (wanted > 4096 * Mebibyte ? 1024 : wanted > 512 * Mebibyte ? 256 : 32) * Mebibyte;
        return (long)Math.Ceiling(wanted / step) * step;
    }

    /// <summary>A limit of twice a run time, in whole seconds or minutes.</summary>
    internal static long TimeLimitFor(long runMicros)
    {
        double wanted = Math.Min(2.0 * runMicros, 1L << 60);
        long step = wanted > 120_000_000 ? 60_000_000 : 1_000_000;
        return (long)Math.Ceiling(wanted / step) * step;
    }

    private static int Cores(ResourceUse use, bool isPartial, List<string> reasons)
    {
        (int requested, int used) = (use.Requested.MilliCores, use.UsedMilliCores);
        int fitting = Math.Max(1, (int)Math.Ceiling((used - 100) / 1000.0)) * 1000;
        bool isIdle = !isPartial && used > 0 && used <= requested / 2 && fitting < requested;
        if (!isIdle && !(used >= requested * Headroom && used - requested >= 500))
        {
            return requested;
        }

        reasons.Add(string.Create(
            CultureInfo.InvariantCulture, $"uses {used / 1000.0:0.0#} cores and requests {use.Requested.Cores:0.###}"));
        return fitting;
    }

    private static long Memory(
        ResourceUse use, KindPrediction? baseline, bool ranOut, bool hasSucceeded, bool isPartial,
        List<string> reasons)
    {
        long requested = use.Requested.MemoryBytes;
        long peak = Math.Max(use.PeakMemoryBytes, baseline?.HighMemoryBytes ?? 0);
        if (ranOut && Math.Max(peak, requested) > 0)
        {
            reasons.Add("ran out of memory");
            return MemoryFor(Math.Max(peak, requested));
        }

        // The peak of a run that ended early says nothing about how little memory is enough.
        bool isTooLarge = peak > 0 && (hasSucceeded || baseline is { HighMemoryBytes: > 0 })
            && peak <= requested / 3 && requested - MemoryFor(peak) >= NotableMemoryBytes;
        bool isTooSmall = requested > 0 && peak >= 0.95 * requested;
        if (!isTooSmall && (isPartial || !(isTooLarge || (requested == 0 && peak >= NotableMemoryBytes))))
        {
            return requested;
        }

        reasons.Add(
            $"peaks at {Quantities.Bytes(peak)}{(peak > use.PeakMemoryBytes ? " in other campaigns" : "")} and "
            + $"requests {(requested == 0 ? "no memory" : Quantities.Bytes(requested))}");
        return MemoryFor(peak);
    }

    private static long TimeLimit(ResourceUse use, KindPrediction? baseline, bool timedOut, List<string> reasons)
    {
        long longest = Math.Max(use.LongestRunMicros, baseline?.HighMicros ?? 0);
        if (use.TimeLimitMicros == 0 || (!timedOut && longest < 0.9 * use.TimeLimitMicros))
        {
            return 0;
        }

        string limit = Quantities.Duration(use.TimeLimitMicros);
        reasons.Add(timedOut ? $"exceeded its time limit of {limit}"
            : $"runs for up to {Quantities.Duration(longest)}"
                + $"{(longest > use.LongestRunMicros ? " in other campaigns" : "")} with a limit of {limit}");
        return TimeLimitFor(Math.Max(longest, use.TimeLimitMicros));
    }
}
