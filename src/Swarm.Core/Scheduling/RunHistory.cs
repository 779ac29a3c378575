namespace Swarm.Core.Scheduling;

/// <summary>
/// What the log taught about how long things run, for each kind of activity of a campaign, brought to speed 1: how much
/// longer or shorter than their authors said, and how long where nobody said anything; and how much they left. All
/// agents learn it from the same entries.
/// </summary>
internal sealed class RunHistory(long unknownMicros, long unknownBytes)
{
    private const int MaxKinds = 100_000;
    private const int Weight = 8;
    private const long MinRatioPermille = 10;
    private const long MaxRatioPermille = 100_000;

    // A hundred days, so that whatever somebody expects can be multiplied by the ratio.
    private const long MostMicros = 1L << 43;

    private readonly Dictionary<(CampaignId Campaign, int Kind), Lesson> _lessons = [];
    private readonly Dictionary<CampaignId, long> _leftBytes = [];

    /// <summary>Takes note of a run.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="index">The activity.</param>
    /// <param name="micros">How long it ran, brought to speed 1, in microseconds.</param>
    /// <param name="leftBytes">How much it left.</param>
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
    /// How long an activity is expected to run at a speed, in microseconds: as its author said, corrected by what such
    /// activities took against what was said of them; where nobody said, as long as such activities took.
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
    /// How much an activity is expected to leave, in bytes: as much as others of its kind, else of its campaign, else
    /// as is assumed of any.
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

    /// <summary>What is known of a kind.</summary>
    /// <param name="Micros">The moving mean of its runs at speed 1.</param>
    /// <param name="RatioPermille">The same against what was said; 0 when nothing was ever said.</param>
    /// <param name="LeftBytes">The moving mean of what its runs left.</param>
    private readonly record struct Lesson(long Micros, long RatioPermille, long LeftBytes);
}
