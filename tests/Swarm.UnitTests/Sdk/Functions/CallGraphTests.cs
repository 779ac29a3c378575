using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Functions.Graph;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>
/// The activities of calls, maps and reductions. The functions are .NET's own, so no code is bundled.
/// </summary>
public sealed class CallGraphTests
{
    private static readonly Func<double, double> s_root = Math.Sqrt;
    private static readonly Func<double, double, double> s_max = Math.Max;

    private readonly Campaign _campaign = new("c");

    [Fact]
    public async Task A_map_over_a_map_waits_only_for_its_own_item_and_needs_no_join()
    {
        _ = _campaign.Step("b").Map(_campaign.Step("a").Map([0.5, 4], s_root), s_root);

        Assert.Equal(["a-0.5:", "a-4:", "b-0.5:a-0.5", "b-4:a-4"], await DescribeAsync());
    }

    [Fact]
    public async Task Items_that_are_equal_or_no_plain_words_are_numbered()
    {
        _ = _campaign.Step("a").Map([1.0, 1.0], s_root);
        _ = _campaign.Step("b").Map(["x y", "z"], string.IsNullOrEmpty);

        Assert.Equal(["a-1:", "a-2:", "b-1:", "b-2:"], await DescribeAsync());
    }

    [Fact]
    public void An_item_with_a_name_gives_it_to_its_activity()
    {
        CallItems items = _campaign.Step("a").Map([new { Reads = 7, Name = "liver" }], one => one.Reads).Call.Items!;

        Assert.Equal("liver", items.KeyOf(0));
    }

    [Fact]
    public void A_secret_in_an_item_names_no_activity()
    {
        string token = _campaign.Parameter("api-token", "for the archive", "dummyabc123");

        CallDraft named = _campaign.Step("a").Map([new { Run = 7, Password = "dummy456" }], one => one.Run).Call;
        CallDraft passed = _campaign.Step("b").Map([(7, token)], one => one.Item1).Call;

        Assert.Equal("1", named.Items!.KeyOf(0));
        Assert.Contains("'api-token'", Assert.Single(passed.Problems).What);
    }

    [Theory]
    [InlineData("/bin/sh", 1)]
    [InlineData("/entry/data", 0)]
    public async Task A_file_that_is_passed_as_a_string_gets_a_warning(string path, int warnings)
    {
        _ = _campaign.Step("a").Map(["x", path], string.IsNullOrEmpty);

        Assert.Equal(warnings, (await _campaign.FreezeAsync(default)).Warnings.Count(text => text.Contains(path)));
    }

    [Theory]
    [InlineData(false, 250, "a-1-to-4:")]
    [InlineData(true, 1000, "a-0:")]
    public async Task Many_calls_share_activities_unless_each_has_a_limit(bool hasLimit, int count, string first)
    {
        Future<double[]> map = _campaign.Step("a").Map(Enumerable.Range(0, 1000).Select(i => (double)i), s_root);
        _ = map.Configure(activity => _ = hasLimit ? activity.Within(TimeSpan.FromHours(1)) : activity);

        string[] all = await DescribeAsync();

        Assert.Equal((count, first), (all.Length, all[0]));
    }

    [Fact]
    public async Task A_reduction_is_a_tree()
    {
        _ = _campaign.Step("max").Reduce(
            _campaign.Step("a").Map(Enumerable.Range(1, 10).Select(i => (double)i), s_root), s_max);

        Assert.Equal(
            ["max.1.1:a-1,a-2,a-3,a-4,a-5,a-6,a-7,a-8", "max.1.2:a-9,a-10", "max:max.1.1,max.1.2"],
            (await DescribeAsync())[10..]);
    }

    [Fact]
    public async Task Text_that_looks_like_a_reference_stays_text()
    {
        _ = _campaign.Step("a").Call(string.IsNullOrEmpty, "activity://b/c %%1.text%% local:///.swarm/trigger/input");

        Assert.Empty(Assert.Single((await _campaign.FreezeAsync(default)).Graph.Activities).Inputs);
    }

    [Fact]
    public void A_script_does_not_get_the_name_of_a_returned_file_in_place_of_the_file()
    {
        Future<FileInfo> file = _campaign.Step("a").Call(() => new FileInfo("x"));

        Assert.Contains(
            "Out(NAME)", Assert.Throws<SwarmException>(() => _campaign.Step("b").Bash($"wc {file}")).Message);
    }

    [Fact]
    public async Task Misuse_is_refused_with_a_remedy()
    {
        Future<double> foreign = new Campaign("other").Step("a").Call(s_root, 1.0);
        Future<double> call = _campaign.Step("a").Call(s_root, foreign);
        _ = _campaign.Step("none").Reduce([], s_max);
        _campaign.Noop("hook").AsHook(HookEvent.Start, _campaign.Step("map").Map([1.0], s_root).Activity);
        _campaign.Step("shared").Map([1.0], s_root).Activity.WorksIn("@agentdir/shared");

        CampaignInvalidException refusal = await Assert.ThrowsAsync<CampaignInvalidException>(DescribeAsync);

        Assert.Equal(["a", "none", "map", "shared"], refusal.Problems.Select(problem => problem.Activity));
        Assert.Contains("await it", Assert.Throws<SwarmException>(() => call.Value).Message);
        Assert.Equal(
            refusal.Message, (await Assert.ThrowsAsync<CampaignInvalidException>(() => call.GetAsync())).Message);
    }

    private async Task<string[]> DescribeAsync() =>
    [
        .. (await _campaign.FreezeAsync(default)).Graph.Activities
            .Select(spec => $"{spec.Name}:{string.Join(',', spec.Dependencies().Distinct())}"),
    ];
}
