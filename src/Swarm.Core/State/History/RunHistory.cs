using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

/// <summary>
/// Run time and output size estimates for each kind of activity in a campaign, normalized to speed 1: the ratio of
/// actual to declared time, or the mean time if none is declared. All agents derive them from the same log entries.
/// </summary>
/// <param name="unknownMicros">The run time of an activity of which nothing is known.</param>
/// <param name="unknownBytes">Its output size.</param>
/// <param name="learned">
/// The runs of like-named activities, also of earlier campaigns, and the size of an activity's inputs.
/// </param>
internal sealed partial class RunHistory(
    long unknownMicros, long unknownBytes, Func<CampaignGraph, int, (KindSamples? Runs, long Bytes)>? learned = null)
{
    private const int MaxKinds = 100_000;
    private const int Weight = 8;
    private const long MinRatioPermille = 10;
    private const long MaxRatioPermille = 100_000;

    // A hundred days, so that any declared time can be multiplied by the ratio without overflow.
    private const long MaxMicros = 1L << 43;

    private readonly Dictionary<(CampaignId Campaign, int Kind), KindStatistics> _kinds = [];
    private readonly Dictionary<CampaignId, long> _outputBytes = [];

    /// <summary>Records a successful run, with its run time normalized to speed 1.</summary>
    internal void Add(CampaignGraph graph, int index, long micros, long outputBytes)
    {
        if (_outputBytes.Count < MaxKinds || _outputBytes.ContainsKey(graph.Id))
        {
            _outputBytes[graph.Id] = Mean(_outputBytes.GetValueOrDefault(graph.Id, outputBytes), outputBytes);
        }

        (CampaignId, int) kind = KindOf(graph, index);
        bool isKnown = _kinds.TryGetValue(kind, out KindStatistics statistics);
        if (!isKnown && _kinds.Count >= MaxKinds)
        {
            return;
        }

        long ratio = DeclaredMicros(graph, index) is { } expected
            ? Math.Clamp(micros * 1000 / expected, MinRatioPermille, MaxRatioPermille) : statistics.RatioPermille;
        _kinds[kind] = !isKnown ? new KindStatistics(micros, ratio, outputBytes)
            : new KindStatistics(
                Mean(statistics.Micros, micros),
                statistics.RatioPermille == 0 ? ratio : Mean(statistics.RatioPermille, ratio),
                Mean(statistics.OutputBytes, outputBytes));
    }

    /// <summary>
    /// An activity's expected run time at a speed, in microseconds: its declared time corrected by the observed ratio
    /// for its kind, or else what like-named activities took if that may be used, or else the mean for its kind.
    /// </summary>
    /// <remarks>An agent that has measured the inputs knows their size before the log does.</remarks>
    internal long ExpectedMicros(
        CampaignGraph graph, int index, int speedPermille, bool usesNames = true, long measuredBytes = 0)
    {
        bool hasRun = _kinds.TryGetValue(KindOf(graph, index), out KindStatistics statistics);
        bool isUndeclared = graph.Activities[index].ExpectedTime is null;
        long atSpeedOne = DeclaredMicros(graph, index) is { } declared
            ? declared * (statistics.RatioPermille == 0 ? 1000 : statistics.RatioPermille) / 1000
            : (usesNames && isUndeclared ? LearnedMicros(graph, index, hasRun, measuredBytes) : null)
                ?? (statistics == default && isUndeclared ? unknownMicros : statistics.Micros);
        return atSpeedOne * 1000 / Math.Max(1, speedPermille);
    }

    /// <summary>Whether any run of a campaign has succeeded.</summary>
    internal bool HasRunsOf(CampaignGraph graph) => _outputBytes.ContainsKey(graph.Id);

    /// <summary>
    /// Whether the expected time comes from its author or from finished runs of its program in its campaign. A time
    /// that is learned by name does not count: a trial with small inputs must not make long runs be prefetched.
    /// </summary>
    internal bool IsKnown(CampaignGraph graph, int index) =>
        graph.Activities[index].ExpectedTime is not null || _kinds.ContainsKey(KindOf(graph, index));

    /// <summary>
    /// An activity's expected output size: the mean for its kind, else for its campaign, else the default.
    /// </summary>
    internal long OutputBytes(CampaignGraph graph, int index) =>
        _kinds.TryGetValue(KindOf(graph, index), out KindStatistics statistics)
            ? statistics.OutputBytes : _outputBytes.GetValueOrDefault(graph.Id, unknownBytes);

    /// <summary>Forgets the campaigns that have left memory.</summary>
    internal void Retain(Func<CampaignId, bool> isInMemory)
    {
        _kinds.RemoveWhere((kind, _) => !isInMemory(kind.Campaign));
        _outputBytes.RemoveWhere((campaign, _) => !isInMemory(campaign));
    }

    // The campaign's own mean follows a changed program sooner, so it is preferred unless the input's size matters.
    private long? LearnedMicros(CampaignGraph graph, int index, bool hasRun, long measuredBytes) =>
        (!hasRun || graph.Activities[index].Inputs.Count > 0) && learned?.Invoke(graph, index) is ({ } runs, long known)
        && (measuredBytes > 0 ? measuredBytes : known) is var bytes
        && (!hasRun ? runs.Time : bytes > 0 ? runs.GrowingTime : null) is { } time
            ? Math.Min(MaxMicros, time.ExpectedAt(bytes)) : null;

    private static (CampaignId Campaign, int Kind) KindOf(CampaignGraph graph, int index) =>
        (graph.Id, graph.Kind(index));

    private static long Mean(long before, long now) => before + (now - before) / Weight;

    private static long? DeclaredMicros(CampaignGraph graph, int index) =>
        graph.Activities[index].ExpectedTime is { } time && time > TimeSpan.Zero
            ? Math.Min(MaxMicros, (long)time.TotalMicroseconds) : null;

    /// <summary>The statistics of one kind of activity.</summary>
    /// <param name="Micros">The moving average of its run time at speed 1.</param>
    /// <param name="RatioPermille">The moving average of actual over declared time; 0 if no time was declared.</param>
    /// <param name="OutputBytes">The moving average of its output size.</param>
    private readonly record struct KindStatistics(long Micros, long RatioPermille, long OutputBytes);
}
