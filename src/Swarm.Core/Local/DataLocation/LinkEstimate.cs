using Swarm.Core.Primitives;

namespace Swarm.Core.Local.DataLocation;

/// <summary>
/// The latency and rate of transfers from one agent, from its recent samples. Small transfers measure the latency and
/// large ones the rate. Cold starts and shared links only ever slow a transfer, so the best sample counts.
/// </summary>
internal sealed class LinkEstimate
{
    /// <summary>A transfer of at least this size says something about the rate.</summary>
    internal const long MinRateBytes = 256 * 1024;

    private const int Kept = 8;

    // Start-up costs do not explain the time of a transfer this large, or of two this long.
    private const long ConclusiveBytes = 4L << 20;
    private const long ConclusiveMicros = 2_000_000;

    private readonly List<Sample> _small = [];
    private readonly List<Sample> _large = [];

    /// <summary>The fixed time of a transfer, in microseconds; 0 without a sample.</summary>
    internal long LatencyMicros { get; private set; }

    /// <summary>The rate; null without a sample.</summary>
    internal long? BytesPerSecond { get; private set; }

    /// <summary>Whether the rate rests on more than a few short transfers.</summary>
    internal bool IsConclusive { get; private set; }

    /// <summary>Whether it has no sample.</summary>
    internal bool IsEmpty => _small.Count + _large.Count == 0;

    /// <summary>Adds a sample.</summary>
    internal void Add(long bytes, long micros, Instant now)
    {
        List<Sample> samples = bytes < MinRateBytes ? _small : _large;
        if (samples.Count == Kept)
        {
            samples.RemoveAt(0);
        }

        samples.Add(new Sample(bytes, micros, now));
        Update();
    }

    /// <summary>Forgets the samples before a moment.</summary>
    internal void ForgetBefore(Instant moment)
    {
        if (_small.RemoveAll(sample => sample.At < moment) + _large.RemoveAll(sample => sample.At < moment) > 0)
        {
            Update();
        }
    }

    private void Update()
    {
        LatencyMicros = _small.Count == 0 ? 0 : _small.Concat(_large).Min(sample => sample.Micros);
        BytesPerSecond = _large.Count == 0 ? null : _large.Max(RateOf);
        IsConclusive = _large.Exists(sample => sample.Bytes >= ConclusiveBytes)
            || _large.Count(sample => sample.Micros >= ConclusiveMicros) > 1;
    }

    // The latency may itself come from a cold start, so it explains at most half of a transfer's time.
    private long RateOf(Sample sample) => Math.Max(
        1, long.CreateSaturating(sample.Bytes * 1e6 / Math.Max(sample.Micros - LatencyMicros, sample.Micros / 2.0)));

    private readonly record struct Sample(long Bytes, long Micros, Instant At);
}
