namespace Swarm.Model;

/// <summary>
/// The Levenshtein (1966) edit distance: the number of insertions, deletions and substitutions between two strings.
/// </summary>
public static class EditDistance
{
    /// <summary>The edit distance between two strings.</summary>
    public static int Of(string from, string to)
    {
        int[] previous = [.. Enumerable.Range(0, to.Length + 1)];
        for (int i = 1; i <= from.Length; i++)
        {
            int[] row = new int[to.Length + 1];
            row[0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                int changed = previous[j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                row[j] = Math.Min(changed, Math.Min(previous[j], row[j - 1]) + 1);
            }

            previous = row;
        }

        return previous[^1];
    }

    /// <summary>The closest known string within an edit distance of 2; null if there is none.</summary>
    public static string? Nearest(string word, IEnumerable<string> known) =>
        known.Where(one => Math.Abs(one.Length - word.Length) <= 2)
            .Select(one => (Word: one, Distance: Of(word, one)))
            .Where(one => one.Distance <= 2)
            .OrderBy(one => one.Distance)
            .Select(one => one.Word)
            .FirstOrDefault();
}
