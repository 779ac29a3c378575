using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>Predictions from the size of an input, and the requests that follow from them.</summary>
public sealed class SizeModelTests
{
    private const long Mib = 1 << 20;
    private const long Minute = 60_000_000;

    private static readonly long[] s_sizes = [100, 200, 400, 700, 1000, 2000, 3000, 5000, 8000, 10_000];

    [Fact]
    public void A_line_is_found_despite_a_run_that_hung()
    {
        SizeModel model = Of(s_sizes.Select(size => (size, size == 3000 ? 9_000_000 : 500 + (3 * size))));

        Assert.Equal((950, 18_500), (model.ExpectedAt(150), model.ExpectedAt(6000)));
        Assert.Equal(2 * 950, model.At(150).Outlier);
        Assert.True(model.Grows);
    }

    [Fact]
    public void One_large_input_among_like_ones_gives_the_slope_and_leaves_the_others_alone()
    {
        SizeModel model =
            Of([.. Enumerable.Range(0, 30).Select(i => (1000L + i, 990L + (i % 7 * 3))), (99_000, 99_000)]);

        Assert.InRange(model.At(1010).High, 1000, 1150);
        Assert.InRange(model.ExpectedAt(50_000), 49_000, 51_000);
    }

    [Fact]
    public void The_range_widens_with_few_runs_and_outside_the_sizes_so_far()
    {
        SizeModel many = Of(s_sizes.Select(size => (size, 1000L)));

        Assert.True(Of([(100, 1000)]).At(100) is { Low: 333, Expected: 1000, High: 3000 });
        Assert.True(many.At(500) is { Low: 833, Expected: 1000, High: 1200 });
        Assert.True(many.At(30_000) is { Low: 833, Expected: 1000, High: 3600, IsGuess: false });
        Assert.True(many.At(50) is { Low: 416, High: 1200 });
        Assert.True(many.At(50_000).IsGuess);
        Assert.False(many.Grows);
    }

    [Fact]
    public void A_killed_run_raises_the_range_and_never_lowers_the_line()
    {
        SizeModel.Sample[] runs = [.. s_sizes.Select(size => new SizeModel.Sample(size, size))];
        SizeModel.Sample[] low = [.. s_sizes.Select(size => new SizeModel.Sample(size, 1, IsLowerBound: true))];

        Assert.Equal(SizeModel.Of(runs)!.At(900), SizeModel.Of([.. runs, .. low])!.At(900));
        Assert.Equal(2700, SizeModel.Of([.. runs, new(500, 1500, IsLowerBound: true)])!.At(900).Seen);
    }

    [Fact]
    public void Any_figures_give_an_ordered_range_whatever_their_order()
    {
        Random random = new(1);
        long Figure() => random.Next(8) == 0 ? long.MaxValue : (random.NextInt64() >> random.Next(64)) - 1;
        SizeModel.Sample Run() => new(Figure(), Figure(), IsLowerBound: random.Next(5) == 0);
        for (int i = 0; i < 2000; i++)
        {
            SizeModel.Sample[] runs =
                [.. Enumerable.Range(0, 1 + (i % 40)).Select(_ => Run())];
            long size = Figure();
            SizeModel.Estimate estimate = SizeModel.Of(runs)!.At(size);

            Assert.InRange(estimate.Expected, Math.Max(0, estimate.Low), estimate.High);
            Assert.Equal(estimate, SizeModel.Of(Enumerable.Reverse(runs))!.At(size));
        }
    }

    [Theory]
    [InlineData("shell", 1000, 1000, 1200, 18)]
    [InlineData("shell", 1000, 500, 1200, 36)]
    [InlineData("slurm", 1000, 1000, 1200, 18)]
    [InlineData("shell", 9000, 1000, 8192, 120)]
    public void A_request_has_headroom_and_stays_below_the_declared_one(
        string plugin, long size, int speed, long mebibytes, int minutes)
    {
        RequestSizer sizer = new(
            Of(s_sizes.Select(one => (one, one * Mib))), Of(s_sizes.Select(one => (one, one * Minute / 100))), speed);

        ActivitySpec sized = sizer.Apply(Declared(plugin), size);

        Assert.Equal(new RunLimits(mebibytes * Mib, minutes * Minute), RunLimits.Of(sized));
        Assert.Equal(plugin == "slurm", sized.Options.ContainsKey("walltime"));
    }

    [Theory]
    [InlineData(10, 1000, 1200)]
    [InlineData(40, 1000, 1100)]
    [InlineData(40, 30, 46)]
    [InlineData(40, 2, 32)]
    public void The_headroom_of_memory_shrinks_with_more_runs_to_a_minimum(int runs, long peakMib, long requestMib)
    {
        RequestSizer sizer = new(Of(Enumerable.Repeat((0L, peakMib * Mib), runs)), null, 1000);

        Assert.Equal(requestMib * Mib, sizer.Apply(Declared("shell"), 0).Resources.MemoryBytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_trial_with_tiny_or_unmeasured_inputs_does_not_size_the_real_run(long size)
    {
        ActivitySpec declared = Declared("shell");

        Assert.Same(declared, new RequestSizer(Of([(size, 1)]), Of([(size, 1)]), 1000).Apply(declared, 5));
    }

    private static ActivitySpec Declared(string plugin) => new()
    {
        Name = "a",
        Plugin = plugin,
        Resources = new Resources(1000, 8192 * Mib),
        TimeLimit = TimeSpan.FromHours(2),
        Automatic = AutomaticLimits.Both,
    };

    private static SizeModel Of(IEnumerable<(long Size, long Value)> runs) =>
        SizeModel.Of(runs.Select(run => new SizeModel.Sample(run.Size, run.Value)))!;
}
