using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text;
using Swarm.Core.Messages;

namespace Swarm.Agent.Telemetry;

/// <summary>
/// This agent's metrics and trace spans. Metric tags have low cardinality: outcome and code, never an id. All spans of
/// a campaign share one trace across agents, because the trace id is derived from the campaign's id.
/// </summary>
internal sealed class SwarmTelemetry : IDisposable
{
    /// <summary>The name of the meter and the activity source, for exporters.</summary>
    internal const string Name = "Swarm";

    private const int TraceBytes = 16;
    private const int SpanBytes = 8;

    private static readonly ActivitySource s_spans = new(Name);

    internal SwarmTelemetry(IMeterFactory meters)
    {
        Meter = meters.Create(Name);
        ActivitiesEnded =
            Meter.CreateCounter<long>("swarm.activities.ended", description: "Activities that reached a final state.");
        ActivityDuration = Seconds(
            "swarm.activity.duration", "How long attempts ran.", 0.1, 1, 5, 15, 60, 300, 900, 3600, 14_400, 86_400);
        RoundDuration = Seconds(
            "swarm.round.duration", "Time from proposal to decision.", 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5,
            5, 10);
        RoundTimeouts = Meter.CreateCounter<long>("swarm.round.timeouts", description: "Ballots that timed out.");
        ViewChanges = Meter.CreateCounter<long>("swarm.view.changes", description: "Views installed.");
        EntriesIgnored = Meter.CreateCounter<long>("swarm.entries.ignored", description: "Ignored log entries.");
        PeersMisbehaved = Meter.CreateCounter<long>("swarm.peer.misbehaved", description: "Invalid peer messages.");
    }

    internal Meter Meter { get; }

    internal Counter<long> ActivitiesEnded { get; }

    internal Histogram<double> ActivityDuration { get; }

    internal Histogram<double> RoundDuration { get; }

    internal Counter<long> RoundTimeouts { get; }

    internal Counter<long> ViewChanges { get; }

    internal Counter<long> EntriesIgnored { get; }

    internal Counter<long> PeersMisbehaved { get; }

    /// <inheritdoc/>
    public void Dispose() => Meter.Dispose();

    /// <summary>Makes the counters appear before their first event, which a rate would otherwise miss.</summary>
    internal void ExportZeros()
    {
        Array.ForEach([RoundTimeouts, ViewChanges, EntriesIgnored, PeersMisbehaved], counter => counter.Add(0));
        foreach (ActivityState outcome in Enum.GetValues<ActivityState>().Where(state => state.IsFinal()))
        {
            ActivitiesEnded.Add(0, new KeyValuePair<string, object?>("outcome", outcome.ToString()));
        }
    }

    /// <summary>Starts the span for a campaign's submission.</summary>
    internal static Span Dispatch(CampaignId campaign) =>
        new(s_spans.StartActivity("dispatch", ActivityKind.Server, TraceOf(campaign)));

    /// <summary>Starts the span for one stage of a run: materialise, execute or keep.</summary>
    internal static Span Stage(string name, RunOrder order)
    {
        Activity? span = s_spans.StartActivity(name, ActivityKind.Internal, TraceOf(order.Activity.Campaign));
        span?.SetTag("swarm.activity", order.Spec.Name);
        span?.SetTag("swarm.attempt", order.Attempt.Number);
        return new Span(span);
    }

    /// <summary>
    /// Records a span for a round that has just decided. It belongs to no campaign, because its batch may span several.
    /// </summary>
    internal static void Decided(Slot slot, int items, long micros)
    {
        using Activity? span = s_spans.StartActivity("decide", ActivityKind.Internal, default(ActivityContext));
        span?.SetStartTime(span.StartTimeUtc.AddMicroseconds(-micros));
        span?.SetTag("swarm.slot", slot.ToString());
        span?.SetTag("swarm.items", items);
    }

    // The exporters' default buckets are meant for milliseconds.
    private Histogram<double> Seconds(string name, string description, params double[] buckets) =>
        Meter.CreateHistogram(
            name, "s", description, advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = buckets });

    private static ActivityContext TraceOf(CampaignId campaign)
    {
        if (!s_spans.HasListeners())
        {
            return default;
        }

        ReadOnlySpan<byte> digest = Digest.Of(Encoding.UTF8.GetBytes(campaign.Text)).ToArray();
        return new ActivityContext(
            ActivityTraceId.CreateFromBytes(digest[..TraceBytes]),
            ActivitySpanId.CreateFromBytes(digest[TraceBytes..(TraceBytes + SpanBytes)]),
            ActivityTraceFlags.Recorded,
            isRemote: true);
    }

    /// <summary>A span that ends on disposal. It does nothing if there is no listener.</summary>
    internal readonly struct Span(Activity? span) : IDisposable
    {
        /// <summary>Marks the span as failed.</summary>
        internal void Fail(ErrorCode code, string message)
        {
            span?.SetTag("swarm.code", code.ToString());
            span?.SetStatus(ActivityStatusCode.Error, message);
        }

        /// <inheritdoc/>
        public void Dispose() => span?.Dispose();
    }
}
