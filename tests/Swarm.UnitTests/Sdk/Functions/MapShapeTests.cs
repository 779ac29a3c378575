using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Graph;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>The activities of maps: without a result, with survivors, and wide. '?' marks an optional input.</summary>
public sealed class MapShapeTests
{
    private static readonly Func<double, double> s_root = Math.Sqrt;
    private static readonly Func<double, double, double> s_max = Math.Max;
    private static readonly Action<double> s_print = Console.WriteLine;

    private readonly Campaign _campaign = new("c");

    [Fact]
    public async Task A_map_without_a_result_has_no_outputs_and_can_be_waited_for()
    {
        Activity map = _campaign.Step("a").Map([1.0, 2], s_print);
        _campaign.Noop("end").After(map);

        Assert.Equal(["a-1:", "a-2:", "a:a-1,a-2", "end:a"], await DescribeAsync());
        Assert.All((await _campaign.FreezeAsync(default)).Graph.Activities, spec => Assert.Empty(spec.Outputs));
    }

    [Fact]
    public async Task The_join_of_survivors_needs_what_all_calls_need_but_none_of_them()
    {
        Activity first = _campaign.Noop("first");
        _campaign.Step("a").Map([1.0, 2], s_print).After(first).Survivors();

        Assert.Equal(["first:", "a-1:first", "a-2:first", "a:first,a-1?,a-2?"], await DescribeAsync());
    }

    [Fact]
    public async Task No_call_shares_an_activity_on_the_way_to_survivors()
    {
        Future<double[]> roots = _campaign.Step("a").Map(Numbers(300), s_root);
        _ = _campaign.Step("b").Map(roots, s_root).Survivors();

        string[] all = await DescribeAsync();

        Assert.Equal((601, "a-1:", "b-1:a-1"), (all.Length, all[0], all[300]));
    }

    [Fact]
    public async Task Survivors_are_a_computed_list_also_for_readers_that_were_added_before()
    {
        Future<double[]> roots = _campaign.Step("a").Map([1.0], s_root);
        _ = _campaign.Step("strict").Map(roots, s_root);
        _ = _campaign.Step("max").Reduce(roots, s_max);
        _ = _campaign.Step("tolerant").Map(roots, s_root).Survivors();
        _ = roots.Survivors();

        Assert.Superset(
            new HashSet<string> { "a:a-1?", "strict.split:a", "max.split:a", "tolerant-1:a-1" },
            (await DescribeAsync()).ToHashSet());
    }

    [Fact]
    public async Task Only_a_map_has_survivors()
    {
        _ = _campaign.Step("call").Call(s_root, 1.0).Survivors();
        _ = _campaign.Step("max").Reduce(_campaign.Step("a").Map(Numbers(20), s_root), s_max).Survivors();

        CampaignInvalidException refusal = await Assert.ThrowsAsync<CampaignInvalidException>(DescribeAsync);

        Assert.Equal(["call", "max"], refusal.Problems.Select(problem => problem.Activity));
    }

    [Fact]
    public async Task A_large_swarm_divides_the_batches_and_keeps_their_names()
    {
        _ = _campaign.Step("max").Reduce(_campaign.Step("a").Map(Numbers(1001), s_root), s_max);
        string[] small = await DescribeAsync();

        _campaign.MapActivities = MapWidth.For(300);
        string[] large = await DescribeAsync();

        Assert.Equal(["a-1-to-4.1:", "a-1-to-4.2:", "a-1-to-4:a-1-to-4.1,a-1-to-4.2"], large[..3]);
        Assert.Equal(501, large.Count(one => one.EndsWith(':')));
        Assert.Subset(large.Select(NameOf).ToHashSet(), small.Select(NameOf).ToHashSet());
        Assert.Equal("512", (await _campaign.FreezeAsync(default)).Graph.Settings.Metadata[MapWidth.Key]);

        static string NameOf(string line) => line.Split(':')[0];
    }

    [Theory]
    [InlineData(0, 256)]
    [InlineData(256, 256)]
    [InlineData(257, 512)]
    [InlineData(long.MaxValue, 65_536)]
    public void A_map_may_have_an_activity_for_each_core(long cores, int width) =>
        Assert.Equal(width, MapWidth.For(cores));

    private static IEnumerable<double> Numbers(int count) => Enumerable.Range(1, count).Select(i => (double)i);

    private async Task<string[]> DescribeAsync() =>
    [
        .. from spec in (await _campaign.FreezeAsync(default)).Graph.Activities
           let read = spec.Inputs.Where(input => input.Ref is DataRef.Output)
               .Select(input => ((DataRef.Output)input.Ref).Activity + (input.IsIfCompleted ? "?" : ""))
           select $"{spec.Name}:{string.Join(',', spec.After.Concat(read).Distinct())}",
    ];
}
