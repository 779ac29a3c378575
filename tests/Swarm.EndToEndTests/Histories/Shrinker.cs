namespace Swarm.EndToEndTests.Histories;

/// <summary>Makes a failing history smaller, by removing parts and then reducing their sizes.</summary>
internal static class Shrinker
{
    /// <param name="parts">A history that fails.</param>
    /// <param name="maxTrials">The most histories to try.</param>
    /// <param name="fails">Whether a history fails in the same way.</param>
    internal static async Task<IReadOnlyList<Part>> ShrinkAsync(
        IReadOnlyList<Part> parts, int maxTrials, Func<IReadOnlyList<Part>, Task<bool>> fails)
    {
        HashSet<string> tried = [string.Join(',', parts)];
        for (int trial = 0; trial < maxTrials; trial++)
        {
            IReadOnlyList<Part>? smaller = Smaller(parts).Select(HistoryGenerator.Fitting).FirstOrDefault(
                one => one.Select(part => Features.Named(part.Feature))
                        .Intersect([.. ShapeFeatures.All, .. ProgramFeatures.Moves]).Any()
                    && tried.Add(string.Join(',', one)));
            if (smaller is null)
            {
                break;
            }

            if (await fails(smaller))
            {
                parts = smaller;
            }
        }

        return parts;
    }

    private static IEnumerable<IEnumerable<Part>> Smaller(IReadOnlyList<Part> parts)
    {
        for (int count = Math.Max(1, parts.Count / 2); count > 0; count /= 2)
        {
            for (int end = parts.Count; end > 0; end -= count)
            {
                yield return [.. parts.Take(end - count), .. parts.Skip(end)];
            }
        }

        yield return parts.Select(part => part with { Size = 0 });
        foreach (Part large in parts.Where(part => part.Size > 0))
        {
            foreach (int size in new[] { 0, large.Size / 2, large.Size - 1 })
            {
                yield return parts.Select(part => part == large ? part with { Size = size } : part);
            }
        }
    }
}
