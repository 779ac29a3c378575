namespace Swarm.Core.Overlay;

/// <summary>
/// The latencies that the members of a view report, one row each. Both ends measure a path, so a row that most others
/// contradict is discarded in favour of their measurements. In a large swarm only paths to landmarks are measured, and
/// the paths between landmarks expose a member that claims to be near all of them.
/// </summary>
/// <param name="rows">
/// The rows by member index, as one-way microseconds; 0 for an unmeasured path and null for a missing row. They must
/// not change afterwards.
/// </param>
public sealed class LatencyRows(IReadOnlyList<int[]?> rows)
{
    /// <summary>The largest plausible latency: half a second.</summary>
    public const int MostMicros = 500_000;

    // Two measurements of a path agree if they are within a factor of two or within two milliseconds.
    private const int NearMicros = 2_000;

    private const int UsualMicros = 1_000;
    private const int FewestWitnesses = 3;

    /// <summary>The number of members.</summary>
    public int Count => rows.Count;

    /// <summary>A member's row; null if it reported none.</summary>
    internal ReadOnlyMemory<int>? Row(int member) => rows[member];

    /// <summary>The indexes of the members whose rows contradict most other measurements of the same paths.</summary>
    public IReadOnlyList<int> Doubted() =>
        [.. Enumerable.Range(0, Count).Where(member => IsContradicted(member) || IsShortcut(member))];

    /// <summary>
    /// Whether a member claims to be nearer than it is. Noise only adds to a measurement, so a high row proves nothing,
    /// and neither do fewer than three witnesses.
    /// </summary>
    internal bool Understates(int member)
    {
        int[] witnesses =
            [.. Enumerable.Range(0, Count).Where(other => Said(member, other) > 0 && Said(other, member) > 0)];
        int farther = witnesses.Count(other => Said(other, member) > Said(member, other)
            && !IsNear(Said(member, other), Said(other, member)));
        return (farther >= FewestWitnesses && farther * 2 > witnesses.Length) || IsShortcut(member);
    }

    private bool IsContradicted(int member)
    {
        (int known, int apart) = (0, 0);
        for (int other = 0; other < Count; other++)
        {
            (int own, int others) = (Said(member, other), Said(other, member));
            if (own > 0 && others > 0)
            {
                known++;
                apart += IsNear(own, others) ? 0 : 1;
            }
        }

        // With a single conflicting pair, it is impossible to tell which side is wrong.
        return known > 1 && apart * 2 > known;
    }

    // Whether, among the nodes that only this member measured, most pairs would be much closer through it than
    // directly.
    private bool IsShortcut(int member)
    {
        int[] alone =
            [.. Enumerable.Range(0, Count).Where(other => Said(member, other) > 0 && Said(other, member) == 0)];
        (int known, int apart) = (0, 0);
        for (int i = 0; i < alone.Length; i++)
        {
            for (int j = 0; j < i; j++)
            {
                int way = Math.Min(Said(alone[i], alone[j]), Said(alone[j], alone[i]));
                int over = Said(member, alone[i]) + Said(member, alone[j]);
                known += way > 0 ? 1 : 0;
                apart += way > over && !IsNear(way, over) ? 1 : 0;
            }
        }

        return apart * 2 > known;
    }

    /// <summary>Builds the full matrix, estimating unmeasured paths through other nodes.</summary>
    public LatencyMatrix ToMatrix()
    {
        bool[] isDoubted = new bool[Count];
        foreach (int member in Doubted())
        {
            isDoubted[member] = true;
        }

        int[,] known = new int[Count, Count];
        (long sum, int ways) = (0, 0);
        for (int a = 0; a < Count; a++)
        {
            for (int b = a + 1; b < Count; b++)
            {
                known[a, b] = known[b, a] = Agree(isDoubted[a] ? 0 : Said(a, b), isDoubted[b] ? 0 : Said(b, a));
                sum += known[a, b];
                ways += known[a, b] > 0 ? 1 : 0;
            }
        }

        // A node at the mean distance is not a shortcut for any pair.
        int usual = ways > 0 ? (int)(sum / ways) : UsualMicros;

        // In a large swarm each member measures few paths, so index them instead of scanning all nodes for every pair.
        int[][] measured =
        [
            .. Enumerable.Range(0, Count)
                .Select(a => Enumerable.Range(0, Count).Where(over => known[a, over] > 0).ToArray()),
        ];

        int most = Math.Min(MostMicros, LatencyMatrix.MaxLatency(Count));
        return new LatencyMatrix(Count, (a, b) => Math.Clamp(
            known[a, b] > 0 ? known[a, b] : Estimate(known, measured[a], usual, (a, b)), 1, most));
    }

    private int Said(int from, int to) => rows[from] is { } row && to < row.Length ? row[to] : 0;

    private static bool IsNear(int one, int other) =>
        Math.Max(one, other) <= Math.Max(2L * Math.Min(one, other), Math.Min(one, other) + NearMicros);

    // Noise only adds, so the smaller of two agreeing values is right. If they disagree, the larger does the least
    // harm.
    private static int Agree(int one, int other) =>
        one == 0 || other == 0 ? Math.Max(one, other)
        : IsNear(one, other) ? Math.Min(one, other) : Math.Max(one, other);

    // By the triangle inequality through a common neighbour, a path is at most the sum and at least the difference
    // (Hotz, 1994).
    private static int Estimate(int[,] known, int[] measured, int usual, (int A, int B) way)
    {
        (int least, int most) = (0, int.MaxValue);
        foreach (int over in measured)
        {
            (int there, int on) = (known[way.A, over], known[way.B, over]);
            if (on > 0)
            {
                least = Math.Max(least, Math.Abs(there - on));
                most = Math.Min(most, there + on);
            }
        }

        return most == int.MaxValue ? usual : (least + most) / 2;
    }
}
