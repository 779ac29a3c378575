namespace Swarm.Core.Topology;

/// <summary>
/// The latencies that the members of a view report, one row each. Both ends measure a path, so a row that most others
/// contradict is discarded in favour of their measurements. In a large swarm only paths to landmarks are measured, and
/// the paths between landmarks expose a member that claims to be near all of them.
/// </summary>
/// <param name="rows">
/// The rows by member index, as one-way microseconds; 0 for an unmeasured path and null for a missing row. They must
/// not change afterwards.
/// </param>
public sealed class LatencyReports(IReadOnlyList<int[]?> rows)
{
    /// <summary>The largest plausible latency: half a second.</summary>
    public const int MaxMicros = 500_000;

    /// <summary>Stands for the latency of a pair in which neither can dial the other.</summary>
    internal const int NoLink = MaxMicros + 1;

    // Two measurements of a path agree if they are within a factor of two or within two milliseconds.
    private const int NearMicros = 2_000;

    private const int DefaultMicros = 1_000;
    private const int MinWitnesses = 3;

    /// <summary>The number of members.</summary>
    public int Count => rows.Count;

    /// <summary>A member's row; null if it reported none.</summary>
    internal ReadOnlyMemory<int>? Row(int member) => rows[member];

    /// <summary>Whether either member of a pair reports that they have no link.</summary>
    internal bool IsBroken(int one, int other) => Cell(one, other) == NoLink || Cell(other, one) == NoLink;

    /// <summary>The number of such pairs that are neighbours in some rings.</summary>
    internal int CountBroken(IReadOnlyList<IReadOnlyList<int>> rings) =>
        rings.Sum(order => order.Where((node, at) => IsBroken(node, order[(at + 1) % order.Count])).Count());

    /// <summary>The indexes of the members whose rows contradict most other measurements of the same paths.</summary>
    public IReadOnlyList<int> Outliers() =>
        [.. Enumerable.Range(0, Count).Where(member => IsContradicted(member) || IsShortcut(member))];

    /// <summary>
    /// Whether a member claims to be nearer than it is. Noise only adds to a measurement, so a high row proves nothing,
    /// and neither do fewer than three witnesses.
    /// </summary>
    internal bool Understates(int member)
    {
        int[] witnesses =
            [.. Enumerable.Range(0, Count).Where(other => Reported(member, other) > 0 && Reported(other, member) > 0)];
        int farther = witnesses.Count(other => Reported(other, member) > Reported(member, other)
            && !IsNear(Reported(member, other), Reported(other, member)));
        return (farther >= MinWitnesses && farther * 2 > witnesses.Length) || IsShortcut(member);
    }

    private bool IsContradicted(int member)
    {
        (int known, int apart) = (0, 0);
        for (int other = 0; other < Count; other++)
        {
            (int own, int others) = (Reported(member, other), Reported(other, member));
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
            [.. Enumerable.Range(0, Count).Where(other => Reported(member, other) > 0 && Reported(other, member) == 0)];
        (int known, int apart) = (0, 0);
        for (int i = 0; i < alone.Length; i++)
        {
            for (int j = 0; j < i; j++)
            {
                int path = Math.Min(Reported(alone[i], alone[j]), Reported(alone[j], alone[i]));
                int over = Reported(member, alone[i]) + Reported(member, alone[j]);
                known += path > 0 ? 1 : 0;
                apart += path > over && !IsNear(path, over) ? 1 : 0;
            }
        }

        return apart * 2 > known;
    }

    /// <summary>Builds the full matrix, estimating unmeasured paths through other nodes.</summary>
    public LatencyMatrix ToMatrix()
    {
        bool[] isOutlier = new bool[Count];
        foreach (int member in Outliers())
        {
            isOutlier[member] = true;
        }

        int[,] known = new int[Count, Count];
        (long sum, int paths) = (0, 0);
        for (int a = 0; a < Count; a++)
        {
            for (int b = a + 1; b < Count; b++)
            {
                known[a, b] =
                    known[b, a] = Reconcile(isOutlier[a] ? 0 : Reported(a, b), isOutlier[b] ? 0 : Reported(b, a));
                sum += known[a, b];
                paths += known[a, b] > 0 ? 1 : 0;
            }
        }

        // A node at the mean distance is not a shortcut for any pair.
        int mean = paths > 0 ? (int)(sum / paths) : DefaultMicros;

        // In a large swarm each member measures few paths, so index them instead of scanning all nodes for every pair.
        int[][] measured =
        [
            .. Enumerable.Range(0, Count)
                .Select(a => Enumerable.Range(0, Count).Where(over => known[a, over] > 0).ToArray()),
        ];

        int max = Math.Min(MaxMicros, LatencyMatrix.MaxLatency(Count));
        return new LatencyMatrix(Count, (a, b) => IsBroken(a, b) ? max : Math.Clamp(
            known[a, b] > 0 ? known[a, b] : Estimate(known, measured[a], mean, (a, b)), 1, max));
    }

    // A missing link is no measurement, so it neither contradicts one nor makes a forwarder look like a shortcut.
    private int Reported(int from, int to) => Cell(from, to) is not NoLink and var micros ? micros : 0;

    private int Cell(int from, int to) => rows[from] is { } row && to < row.Length ? row[to] : 0;

    private static bool IsNear(int one, int other) =>
        Math.Max(one, other) <= Math.Max(2L * Math.Min(one, other), Math.Min(one, other) + NearMicros);

    // Noise only adds, so the smaller of two agreeing values is right. If they disagree, the larger does the least
    // harm.
    private static int Reconcile(int one, int other) =>
        one == 0 || other == 0 ? Math.Max(one, other)
        : IsNear(one, other) ? Math.Min(one, other) : Math.Max(one, other);

    // By the triangle inequality through a common neighbour, a path is at most the sum and at least the difference
    // (Hotz, 1994).
    private static int Estimate(int[,] known, int[] measured, int mean, (int A, int B) path)
    {
        (int min, int max) = (0, int.MaxValue);
        foreach (int over in measured)
        {
            (int there, int on) = (known[path.A, over], known[path.B, over]);
            if (on > 0)
            {
                min = Math.Max(min, Math.Abs(there - on));
                max = Math.Min(max, there + on);
            }
        }

        return max == int.MaxValue ? mean : (min + max) / 2;
    }
}
