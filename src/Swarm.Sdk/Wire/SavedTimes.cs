namespace Swarm.Sdk.Wire;

/// <summary>Gives saved files modification times that rise with their ranks.</summary>
internal static class SavedTimes
{
    /// <summary>
    /// Raises the times of files as far as needed for those of one rank to be equal, and later than those of lower
    /// ranks. No clock is read, and files that are in order are not touched.
    /// </summary>
    /// <param name="files">Their full paths and <see cref="OutputFile.WriteOrder"/>.</param>
    /// <param name="after">A time that all must be later than.</param>
    /// <returns>The latest time among them and <paramref name="after"/>.</returns>
    internal static DateTime Order(IEnumerable<(string Path, int Rank)> files, DateTime after = default)
    {
        foreach (IGrouping<int, string> rank in files.GroupBy(one => one.Rank, one => one.Path).OrderBy(one => one.Key))
        {
            long[] ticks = [.. rank.Select(path => File.GetLastWriteTimeUtc(path).Ticks)];
            long least = Math.Min(after.Ticks + TimeSpan.TicksPerMicrosecond, DateTime.MaxValue.Ticks);
            after = new DateTime(Math.Max(ticks.Max(), least), DateTimeKind.Utc);
            if (ticks.Min() == after.Ticks)
            {
                continue;
            }

            foreach (string path in rank)
            {
                TrySet(path, after);
            }
        }

        return after;
    }

    /// <summary>Whether the time could be set. Some network file systems refuse that.</summary>
    internal static bool TrySet(string path, DateTime time)
    {
        try
        {
            File.SetLastWriteTimeUtc(path, time);
            return true;
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
