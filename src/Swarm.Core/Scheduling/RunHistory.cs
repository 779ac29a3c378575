namespace Swarm.Core.Scheduling;

/// <summary>
/// Run time and output size estimates for each kind of activity in a campaign, normalized to speed 1: the ratio of
/// actual to declared time, or the mean time if none is declared. All agents derive them from the same log entries.
/// </summary>
internal sealed class RunHistory(long unknownMicros, long unknownBytes)
{
    private const int MaxKinds = 100_000;
    private const int Weight = 8;
    private const long MinRatioPermille = 10;
    private const long MaxRatioPermille = 100_000;

    // A hundred days, so that any declared time can be multiplied by the ratio without overflow.
    private const long MostMicros = 1L << 43;

    private readonly Dictionary<(CampaignId Campaign, int Kind), Lesson> _lessons = [];
    private readonly Dictionary<CampaignId, long> _leftBytes = [];

    /// <summary>Records a successful run, with its run time normalized to speed 1.</summary>
    internal void Add(CampaignGraph graph, int index, long micros, long leftBytes)
    {
        if (_leftBytes.Count < MaxKinds || _leftBytes.ContainsKey(graph.Id))
        {
            _leftBytes[graph.Id] = Mean(_leftBytes.GetValueOrDefault(graph.Id, leftBytes), leftBytes);
        }

        (CampaignId, int) kind = KindOf(graph, index);
        bool isKnown = _lessons.TryGetValue(kind, out Lesson lesson);
        if (!isKnown && _lessons.Count >= MaxKinds)
        {
            return;
        }

        long ratio = ExpectedBy(graph, index) is { } expected
            ? Math.Clamp(micros * 1000 / expected, MinRatioPermille, MaxRatioPermille) : lesson.RatioPermille;
        _lessons[kind] = !isKnown ? new Lesson(micros, ratio, leftBytes)
            : new Lesson(
                Mean(lesson.Micros, micros),
                lesson.RatioPermille == 0 ? ratio : Mean(lesson.RatioPermille, ratio),
                Mean(lesson.LeftBytes, leftBytes));
    }

    /// <summary>
    /// An activity's expected run time at a speed, in microseconds: its declared time corrected by the observed ratio
    /// for its kind, or else the mean for its kind.
    /// </summary>
    internal long Expect(CampaignGraph graph, int index, int speedPermille)
    {
        Lesson lesson = _lessons.GetValueOrDefault(KindOf(graph, index));
        long atSpeedOne = ExpectedBy(graph, index) is { } said
                ? said * (lesson.RatioPermille == 0 ? 1000 : lesson.RatioPermille) / 1000
            : lesson != default ? lesson.Micros
            : graph.Activities[index].ExpectedTime is null ? unknownMicros
            : 0;
        return atSpeedOne * 1000 / Math.Max(1, speedPermille);
    }

    /// <summary>Whether any run of a campaign has succeeded.</summary>
    internal bool HasRunsOf(CampaignGraph graph) => _leftBytes.ContainsKey(graph.Id);

    /// <summary>Whether the expected time comes from its author or from finished runs, not from the default.</summary>
    internal bool IsKnown(CampaignGraph graph, int index) =>
        graph.Activities[index].ExpectedTime is not null || _lessons.ContainsKey(KindOf(graph, index));

    /// <summary>
    /// An activity's expected output size: the mean for its kind, else for its campaign, else the default.
    /// </summary>
    internal long LeftBytes(CampaignGraph graph, int index) =>
        _lessons.TryGetValue(KindOf(graph, index), out Lesson lesson)
            ? lesson.LeftBytes : _leftBytes.GetValueOrDefault(graph.Id, unknownBytes);

    private static (CampaignId Campaign, int Kind) KindOf(CampaignGraph graph, int index) =>
        (graph.Id, graph.Kind(index));

    private static long Mean(long before, long now) => before + (now - before) / Weight;

    private static long? ExpectedBy(CampaignGraph graph, int index) =>
        graph.Activities[index].ExpectedTime is { } time && time > TimeSpan.Zero
            ? Math.Min(MostMicros, (long)time.TotalMicroseconds) : null;

    /// <summary>The statistics of one kind of activity.</summary>
    /// <param name="Micros">The moving average of its run time at speed 1.</param>
    /// <param name="RatioPermille">The moving average of actual over declared time; 0 if no time was declared.</param>
    /// <param name="LeftBytes">The moving average of its output size.</param>
    private readonly record struct Lesson(long Micros, long RatioPermille, long LeftBytes);
}
