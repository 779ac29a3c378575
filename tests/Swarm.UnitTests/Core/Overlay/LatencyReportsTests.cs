using Swarm.Core.Topology;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Merges the members' latency reports into one matrix, despite false reports.</summary>
public sealed class LatencyReportsTests
{
    private static readonly LatencyMatrix s_true = Matrices.Sites(20, 1);

    [Fact]
    public void The_smaller_of_two_measurements_counts()
    {
        LatencyMatrix found =
            new LatencyReports(Rows((from, to) => s_true[from, to] + (from > to ? 300 : 0))).ToMatrix();

        Assert.Equal(s_true.Row(7), found.Row(7));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(400_000)]
    public void A_member_that_contradicts_all_others_is_an_outlier(int falseLatency)
    {
        LatencyReports rows = new(Rows((from, to) => from == 3 ? falseLatency : s_true[from, to]));

        Assert.Equal([3], rows.Outliers());
        Assert.Equal(s_true.Row(3), rows.ToMatrix().Row(3));
    }

    [Fact]
    public void Two_members_alone_have_no_outlier() =>
        Assert.Empty(new LatencyReports([[0, 50], [90_000, 0]]).Outliers());

    [Fact]
    public void Unmeasured_latencies_are_estimated_through_landmarks()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 1);
        int[]?[] rows =
        [
            .. Enumerable.Range(0, 60).Select(from => Enumerable.Range(0, 60)
                .Select(to => to < 30 && to != from ? latencies[from, to] : 0).ToArray()),
        ];

        LatencyReports reports = new(rows);
        LatencyMatrix found = reports.ToMatrix();

        Assert.Empty(reports.Outliers());
        double apart = (from a in Enumerable.Range(30, 30)
                        from b in Enumerable.Range(30, 30)
                        where a != b
                        select Math.Abs(found[a, b] - latencies[a, b]) / (double)latencies[a, b]).Average();
        Assert.InRange(apart, 0, 0.35);
    }

    [Fact]
    public void A_member_that_claims_to_be_near_all_landmarks_is_an_outlier()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 1);
        int[]?[] rows =
        [
            .. Enumerable.Range(0, 60).Select(from => Enumerable.Range(0, 60)
                .Select(to => to >= 30 || to == from ? 0 : from == 40 ? 50 : latencies[from, to]).ToArray()),
        ];
        LatencyReports reports = new(rows);

        Assert.Equal([40], reports.Outliers());
        Assert.All(Enumerable.Range(0, 30), to => Assert.InRange(reports.ToMatrix()[40, to], 10_000, 100_000));
    }

    [Fact]
    public void An_unmeasured_member_gets_the_mean_latency()
    {
        int[]?[] rows = Rows((from, to) => from == 3 || to == 3 ? 0 : s_true[from, to]);

        LatencyMatrix found = new LatencyReports([.. rows.Select((row, from) => from == 3 ? null : row)]).ToMatrix();

        double others = (from a in Enumerable.Range(0, 20)
                         from b in Enumerable.Range(0, 20)
                         where a != b && a != 3 && b != 3
                         select s_true[a, b]).Average();
        Assert.All(Enumerable.Range(0, 20).Where(to => to != 3), to => Assert.Equal(others, found[3, to], 1.0));
    }

    private static int[]?[] Rows(Func<int, int, int> reported) =>
    [
        .. Enumerable.Range(0, s_true.Count).Select(from => Enumerable.Range(0, s_true.Count)
            .Select(to => from == to ? 0 : reported(from, to)).ToArray()),
    ];
}
