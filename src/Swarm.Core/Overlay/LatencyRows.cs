namespace Swarm.Core.Overlay;

/// <summary>
/// What the members of a view say of how far others are from them, a row each. Both ends of a way measure it, so a
/// member whose row most others contradict is not believed, and what the others say of it counts. In a large swarm only
/// ways to landmarks are measured: there the ways between them contradict who claims to be near all of them.
/// </summary>
/// <param name="rows">
/// The rows by the member's place in the view, in microseconds one way; 0 for what was not measured, null for a row
/// that nobody told. They are not changed any more.
/// </param>
public sealed class LatencyRows(IReadOnlyList<int[]?> rows)
{
    /// <summary>The largest latency that is believed: half a second.</summary>
    public const int MostMicros = 500_000;

    // Two that measure the same way within a factor of two, or two milliseconds, agree.
    private const int NearMicros = 2_000;

    private const int UsualMicros = 1_000;
    private const int FewestWitnesses = 3;

    /// <summary>How many members there are.</summary>
    public int Count => rows.Count;

    /// <summary>What a member said; null when it said nothing.</summary>
    internal ReadOnlyMemory<int>? Row(int member) => rows[member];

    /// <summary>The places of those who say something else than most who measured the same ways.</summary>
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

        // Of two that contradict each other nobody knows which one lies.
        return known > 1 && apart * 2 > known;
    }

    // Whether most pairs of those whom it alone measured would be much nearer over it than they are.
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

    /// <summary>The latency of every pair. What nobody measured is estimated by ways over others.</summary>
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

        // Who is as far as others on average is no shortcut for anybody.
        int usual = ways > 0 ? (int)(sum / ways) : UsualMicros;

        // In a large swarm each member measured few ways: nobody looks at all others for every pair.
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

    // Noise only adds, so of two that agree the smaller is right. Of two that do not, the larger harms least.
    private static int Agree(int one, int other) =>
        one == 0 || other == 0 ? Math.Max(one, other)
        : IsNear(one, other) ? Math.Min(one, other) : Math.Max(one, other);

    // Over whoever measured both, a way is at most the sum and at least the difference (Hotz, 1994).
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
