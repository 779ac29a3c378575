namespace Swarm.Model;

/// <summary>The order in which steps are listed: as the author wrote them, though a block adds its own last.</summary>
internal static class StepOrder
{
    /// <summary>A campaign's activities, with those that a block has added right after that block.</summary>
    /// <param name="activities">The activities, in the order of their indexes.</param>
    /// <param name="describe">The name and the plugin of one.</param>
    internal static IEnumerable<T> Of<T>(IEnumerable<T> activities, Func<T, (string Name, string Plugin)> describe)
    {
        Dictionary<string, int> blocks = new(StringComparer.Ordinal);
        List<(T Activity, int Place)> placed = [];
        foreach (T activity in activities)
        {
            (string name, string plugin) = describe(activity);
            int place = blocks.Count == 0 ? placed.Count : BlockOf(name, blocks) ?? placed.Count;
            placed.Add((activity, place));
            if (plugin == Expansion.Plugin)
            {
                blocks[name] = place;
            }
        }

        return (blocks.Count == 0 ? placed : placed.OrderBy(one => one.Place).AsEnumerable())
            .Select(one => one.Activity);
    }

    // The name of a generated activity begins with that of its block and a dot.
    private static int? BlockOf(string name, Dictionary<string, int> blocks)
    {
        for (int dot = name.IndexOf('.'); dot >= 0; dot = name.IndexOf('.', dot + 1))
        {
            if (blocks.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name.AsSpan(0, dot), out int place))
            {
                return place;
            }
        }

        return null;
    }
}
