using Swarm.Core.Topology;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Merges the members' latency reports into one matrix, despite false reports.</summary>
public sealed class LatencyRowsTests
{
    private static readonly LatencyMatrix s_true = Matrices.Sites(20, 1);

    [Fact]
    public void Of_two_who_measured_a_way_the_smaller_counts()
    {
        LatencyMatrix found =
            new LatencyReports(Rows((from, to) => s_true[from, to] + (from > to ? 300 : 0))).ToMatrix();

        Assert.Equal(s_true.Row(7), found.Row(7));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(400_000)]
    public void Who_says_something_else_than_all_others_is_not_believed(int lie)
    {
        LatencyReports rows = new(Rows((from, to) => from == 3 ? lie : s_true[from, to]));

        Assert.Equal([3], rows.Outliers());
        Assert.Equal(s_true.Row(3), rows.ToMatrix().Row(3));
    }

    [Fact]
    public void Of_two_alone_nobody_knows_which_one_lies() =>
        Assert.Empty(new LatencyReports([[0, 50], [90_000, 0]]).Outliers());

    [Fact]
    public void What_only_landmarks_measured_is_estimated_over_them()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 1);
        int[]?[] rows =
        [
            .. Enumerable.Range(0, 60).Select(from => Enumerable.Range(0, 60)
                .Select(to => to < 30 && to != from ? latencies[from, to] : 0).ToArray()),
        ];

        LatencyReports told = new(rows);
        LatencyMatrix found = told.ToMatrix();

        Assert.Empty(told.Outliers());
        double apart = (from a in Enumerable.Range(30, 30)
                        from b in Enumerable.Range(30, 30)
                        where a != b
                        select Math.Abs(found[a, b] - latencies[a, b]) / (double)latencies[a, b]).Average();
        Assert.InRange(apart, 0, 0.35);
    }

    [Fact]
    public void Who_claims_to_be_near_all_landmarks_is_not_believed()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 1);
        int[]?[] rows =
        [
            .. Enumerable.Range(0, 60).Select(from => Enumerable.Range(0, 60)
                .Select(to => to >= 30 || to == from ? 0 : from == 40 ? 50 : latencies[from, to]).ToArray()),
        ];
        LatencyReports told = new(rows);

        Assert.Equal([40], told.Outliers());
        Assert.All(Enumerable.Range(0, 30), to => Assert.InRange(told.ToMatrix()[40, to], 10_000, 100_000));
    }

    [Fact]
    public void Of_whom_nobody_knows_anything_is_as_far_as_others_and_no_shortcut()
    {
        int[]?[] rows = Rows((from, to) => from == 3 || to == 3 ? 0 : s_true[from, to]);

        LatencyMatrix found = new LatencyReports([.. rows.Select((row, from) => from == 3 ? null : row)]).ToMatrix();

        double others = (from a in Enumerable.Range(0, 20)
                         from b in Enumerable.Range(0, 20)
                         where a != b && a != 3 && b != 3
                         select s_true[a, b]).Average();
        Assert.All(Enumerable.Range(0, 20).Where(to => to != 3), to => Assert.Equal(others, found[3, to], 1.0));
    }

    private static int[]?[] Rows(Func<int, int, int> said) =>
    [
        .. Enumerable.Range(0, s_true.Count).Select(from => Enumerable.Range(0, s_true.Count)
            .Select(to => from == to ? 0 : said(from, to)).ToArray()),
    ];
}
