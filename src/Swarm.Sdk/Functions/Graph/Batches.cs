using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Decides how many items an activity of a map or a reduction gets.</summary>
internal static class Batches
{
    /// <summary>The most activities that hold the results of a map whose calls may share them.</summary>
    internal const int MaxActivities = 256;

    /// <summary>How many results an activity of a reduction reads.</summary>
    internal const int FanIn = 8;

    /// <summary>Whether each call needs its own activity, because a setting or an output concerns only it.</summary>
    internal static bool AreSingle(ActivityDraft map) =>
        map is not { TimeLimit: null, ExpectedTime: null, Retries: 0, Checkpoint: null, StandardOutput: null }
        || map is not { Outputs: [], OptionalOutputs: [], OutputPatterns: [], StandardError: null, Limits: [] }
        || map.Needs != new NeedsDraft(1, null, 0) || map.Call!.WritesFiles || map.Call.FailsSingly
        || map.StartsOnce || map.Instrument is not null || map.Automatic != AutomaticLimits.None;

    /// <summary>The items of each activity if a number of them is divided among at most some activities.</summary>
    internal static int SizeOf(int items, int maxActivities) =>
        (int)Math.Max(1, (items + maxActivities - 1L) / maxActivities);

    /// <summary>The same for a map whose items are known.</summary>
    internal static int SizeOf(ActivityDraft map) => AreSingle(map) ? 1 : SizeOf(map.Call!.Items!.Count, MaxActivities);

    /// <summary>The name and the items of each activity of such a map. An empty map has one.</summary>
    internal static IEnumerable<(string Name, int Start, int Count)> Of(ActivityDraft map) =>
        Enumerable.Range(0, Math.Max(1, SizeOf(map.Call!.Items!.Count, SizeOf(map)))).Select(index => At(map, index));

    internal static (string Name, int Start, int Count) At(ActivityDraft map, int index)
    {
        (CallItems items, int size) = (map.Call!.Items!, SizeOf(map));
        int count = Math.Min(size, items.Count - (index * size));
        string key = count == 0 ? "none"
            : size == 1 ? items.KeyOf(index) : $"{(index * size) + 1}-to-{(index * size) + count}";
        return ($"{map.Name}-{key}", index * size, count);
    }
}
