namespace Swarm.Agent.Control.History;

/// <summary>
/// Finds the steps whose values or files a campaign's program had read when it added an activity. It leaves out what
/// the program had read before it added one of those steps, because lineage reaches that through them.
/// </summary>
internal sealed class AwaitedValues
{
    // Beyond these, a value is named for only one of its readers, so that the answer grows with the steps.
    private const int MaxRepeated = 16;

    // The steps in the order in which they were read, and for each activity the range of those that it is given.
    private readonly List<int> _read = [];
    private readonly (int Start, int End)[] _ranges;
    private readonly SortedSet<int> _unnamed;

    internal AwaitedValues(CampaignGraph graph)
    {
        _ranges = new (int, int)[graph.Activities.Count];
        int start = 0;
        foreach ((int index, ActivitySpec activity) in graph.Activities.Index().Where(one => one.Item.Horizon > 0))
        {
            foreach (AwaitedStep step in activity.Awaited.Where(one => !one.IsForEffect))
            {
                if (graph.TryFind(step.Activity, out int read) && read < index)
                {
                    _read.Add(read);
                    start = Math.Max(start, _ranges[read].End);
                }
            }

            _ranges[index] = (start, _read.Count);
        }

        _unnamed = [.. Enumerable.Range(0, _read.Count)];
    }

    /// <summary>The indexes of those steps. Ask once for each activity.</summary>
    internal int[] Take(int activity)
    {
        (int start, int end) = _ranges.ElementAtOrDefault(activity);
        int latest = Math.Max(start, end - MaxRepeated);
        SortedSet<int> earlier = latest > start ? _unnamed.GetViewBetween(start, latest - 1) : [];
        int[] steps = [.. earlier.Concat(Enumerable.Range(latest, end - latest)).Select(position => _read[position])];
        earlier.Clear();
        return steps;
    }
}
