using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>What generators add to a campaign, and what they may not add.</summary>
public sealed class ExpanderTests
{
    private static readonly ExpansionBounds s_bounds = new()
    {
        Placements = ["tag:cpu", "hpc"],
        Data = ["hpc://ref", "https://data.test/open"],
        MaxActivities = 3,
    };

    [Theory]
    [InlineData(
        """{"name":"a","plugin":"slurm"}""", "uses the plugin 'slurm'; add it to Plugins in the bounds of 'sub'")]
    [InlineData("""{"name":"a","placement":"login"}""", "placed on 'login'")]
    [InlineData("""{"name":"a","inputs":["hpc://reference"]}""", "uses 'hpc://reference'")]
    [InlineData("""{"name":"a","inputs":["hpc://ref/../keys"]}""", "uses 'hpc://keys'")]
    [InlineData("""{"name":"a","inputs":["hpc:///ref/x"]}""", "add it or its folder to Data")]
    [InlineData("""{"name":"a","inputs":["file:///ref/x"]}""", "add it or its folder to Data")]
    [InlineData("""{"name":"a","inputs":["https://data.test/open/%2E%2E/closed"]}""", "add it or its folder to Data")]
    [InlineData("""{"name":"a","inputs":[{"reference":"hpc://ref/x","mirrors":["s3://b/x"]}]}""", "uses 's3://b/x'")]
    [InlineData("""{"name":"a","outputs":["hpc://bin/x"]}""", "uses 'hpc://bin/x'")]
    [InlineData("""{"name":"a"},{"name":"b"},{"name":"c"},{"name":"d"}""", "4 activities, more than 3")]
    [InlineData("""{"name":"a","inputs":["activity://private/f"]}""", "depends on 'private', which is not generated")]
    [InlineData("""{"name":"a","after":["sub"]}""", "depends on 'sub'")]
    [InlineData("""{"name":"a","after":["b"]},{"name":"b","after":["a"]}""", "form a cycle")]
    [InlineData("""{"name":"a"},{"name":"a"}""", "its name is taken")]
    [InlineData("""{"name":"a","hook":{"on":"FAILURE"}}""", "not a hook of an activity that is generated with it")]
    [InlineData("""{"name":"a","plugin":"expand","expansion":{"join":"sub"}}""", "its join is not generated with it")]
    [InlineData("""{"name":"a","output":["x"]}""", "activity 'a': Unknown field: output")]
    [InlineData("""{"name":"a","bash":"x","arguments":["y"]}""", "replaces \"arguments\"")]
    [InlineData("""{"name":"a","inputs":"x"}""", "\"inputs\" must be a list")]
    [InlineData("""{"name":"a","retries":"often"}""", "activity 'a'")]
    [InlineData("""{"name":"a","name":"b"}""", "not valid JSON")]
    [InlineData("""7""", "activity 'number 1': it must be an object")]
    public async Task A_sub_campaign_that_is_malformed_or_beyond_its_bounds_is_refused(
        string activities, string problem)
    {
        CampaignGraph graph = await PlannedAsync();

        Assert.Contains(problem, Assert.ThrowsAny<SwarmException>(() => Grow(graph, activities)).Message);
    }

    [Fact]
    public async Task A_sub_campaign_gets_names_a_placement_and_default_results()
    {
        CampaignGraph grown = Grow(await PlannedAsync(), """
            {"name":"a","inputs":["hpc://ref/x","https://data.test/open/y"],"outputs":["o"],"generatedBy":"private"},
            // A comment and a trailing comma.
            {"name":"b","arguments":["cat","--in=activity://a/o"],"inputs":["activity://a/o"],"outputs":["p"],},
            """);

        ActivitySpec b = grown.Activities[^1];
        Assert.Equal(("sub.b", "tag:cpu"), (b.Name, b.Placement.ToString()));
        Assert.Equal(["cat", "--in=activity://sub.a/o"], b.Arguments);
        Assert.Equal("sub.expand", grown.Activities[^2].GeneratedBy);
        Assert.Equal(
            new ActivityInput(new DataRef.Output("sub.b", ""), "b"), Assert.Single(grown.Activities[3].Inputs));
    }

    [Theory]
    [InlineData("../up", "is not a plain path")]
    [InlineData("a/../../../up", "leaves its root")]
    [InlineData("", "has no column [0]")]
    public async Task An_item_cannot_lead_a_reference_elsewhere(string line, string problem)
    {
        CampaignGraph graph = await FreezeAsync((campaign, list) => campaign.ForEachLine(
            "each", list, (body, item) => body.Step("job").Run("true").Reads(new Input($"hpc://data/{item[0]}", "x"))));

        Assert.Contains(
            problem, Assert.Throws<SwarmException>(() => Expander.Grow(graph, 1, new ExpansionResult([line]))).Message);
    }

    [Fact]
    public async Task An_item_stays_text_in_a_script_and_in_a_query()
    {
        const string Line = "$(x)&y=1";
        CampaignGraph graph = await FreezeAsync((campaign, list) => campaign.ForEachLine(
            "each", list, (body, item) =>
                body.Step("job").Bash($"echo {item}").Reads($"https://data.test/f?q={item}")));

        ActivitySpec job = Expander.Grow(graph, 1, new ExpansionResult([Line])).Activities[^1];

        Assert.EndsWith("echo \"${SWARM_ITEM_1_TEXT}\"", job.Arguments[0]);
        Assert.Equal(Line, job.Environment["SWARM_ITEM_1_TEXT"]);
        Assert.Equal("https://data.test/f?q=%24%28x%29%26y%3D1", job.Inputs[0].Ref.ToString());
    }

    [Fact]
    public async Task Files_with_one_stem_get_different_keys_and_too_many_bytes_are_refused()
    {
        CampaignGraph graph = await FreezeAsync((campaign, list) => campaign.ForEachFile(
            "each", list, (body, file) => body.Step("job").Run("cat", file, new string('x', 100_000))));

        Assert.Collection(
            Expander.Grow(graph, 1, new ExpansionResult(["d/a.txt", "d/b.x", "d/b.y"])).Activities.Skip(3),
            job => Assert.Equal("each.job.a", job.Name),
            job => Assert.Matches("^each.job.b-[0-9a-f]{8}$", job.Name),
            job => Assert.Matches("^each.job.b-[0-9a-f]{8}$", job.Name));
        ExpansionResult tooLong = new([new string('x', TemplateItem.MaxLength + 1)]);
        Assert.Contains("characters", Assert.Throws<SwarmException>(() => Expander.Grow(graph, 1, tooLong)).Message);
        ExpansionResult many = new([.. Enumerable.Range(0, 1000).Select(i => $"f{i}")]);
        Assert.Contains("more than 64 MiB", Assert.Throws<SwarmException>(() => Expander.Grow(graph, 1, many)).Message);
    }

    [Fact]
    public async Task A_grown_campaign_is_the_same_after_encoding_and_grows_in_the_same_way()
    {
        CampaignGraph graph = await FreezeAsync((campaign, list) => campaign.StoredRepeat(
            "loop", campaign.Activities[0], 3, (body, round) =>
            {
                Activity inner =
                    body.ForEachFile("in", round.Previous, (nested, file) => nested.Step("cp").Run("cp", file));
                return body.Step("step").Run("true").After(inner).Writes("stop").Output["stop"];
            }));
        ExpansionResult one = new(["f"]);
        graph = Expander.Grow(graph, 1, one);

        CampaignGraph restored = CampaignCodec.Decode(CampaignCodec.Encode(graph));

        foreach (string name in (string[])["loop.in.expand.1", "loop.expand.2", "loop.expand.3"])
        {
            Assert.True(graph.TryFind(name, out int index));
            (graph, restored) = (Expander.Grow(graph, index, one), Expander.Grow(restored, index, one));
        }

        Assert.Equal(CampaignCodec.Encode(graph).ToArray(), CampaignCodec.Encode(restored).ToArray());
        Assert.All(
            Enumerable.Range(0, graph.Activities.Count),
            i => Assert.Equal(graph.Parents(i).ToArray(), restored.Parents(i).ToArray()));
        Assert.False(graph.TryFind("loop.expand.4", out _));
    }

    [Fact]
    public void A_result_that_is_too_large_or_damaged_is_not_read()
    {
        Assert.Equal(["a", ""], ExpansionCodec.AsLogged(new ExpansionResult(["a", ""]))!.Items);
        Assert.Empty(ExpansionCodec.AsLogged(new ExpansionResult([]))!.Items);
        Assert.Null(ExpansionCodec.AsLogged(new ExpansionResult([new string('x', ExpansionCodec.MaxResultBytes)])));
        Assert.Null(ExpansionCodec.AsLogged(new ExpansionResult(
            [.. Enumerable.Range(0, 20_000).Select(i => Digest.Of(BitConverter.GetBytes(i)).ToString())])));
        Assert.Null(ExpansionCodec.Decode(Google.Protobuf.ByteString.CopyFromUtf8("not compressed")));
    }

    [Fact]
    public async Task Mistakes_in_bodies_and_hooks_are_reported_together_before_dispatch()
    {
        CampaignInvalidException invalid = await Assert.ThrowsAsync<CampaignInvalidException>(() => FreezeAsync(
            (campaign, list) =>
            {
                campaign.ForEachLine("code", list, (body, line) => body.Step("a").Run("bash", "-c", $"echo {line}"));
                campaign.ForEachLine("beside", list, (body, line) => body.Step("b").Run("true").Reads(line.Text));
                campaign.StoredIf("outer", list, _ => campaign.Noop("outside"));
                campaign.StoredIf("shadow", list, body => body.Noop("list"));
                campaign.StoredIf("needs", list, body => body.Step("c").Run("true").Needs(cores: 0)).Retry(2);
                campaign.StoredRepeat(
                    "loop", campaign.Activities[0], 0, (body, _) => body.Noop("d").Writes("a.txt").Output["b.txt"]);
                campaign.Noop("late")
                    .After(campaign.Webhook("chat", "https://chat.test/?token=hidden").AsHook(HookEvent.End));
            }));

        Assert.All(
            (string[])
            [
                "a shell would read its item as code", "whose name is known only later", "is not in the body",
                "its name is taken outside", "it needs 0 cores", "it only gathers results", "its maximum is 0",
                "'b.txt' of 'd', which does not declare it", "has a login, a query", "nothing can wait for a hook",
            ],
            problem => Assert.Contains(problem, invalid.Message));
        Assert.DoesNotContain("hidden", invalid.Message);
    }

    private static CampaignGraph Grow(CampaignGraph graph, string activities) => Expander.Grow(
        graph, 2, new ExpansionResult([], SubCampaignFile.Parse($$"""{"activities":[{{activities}}]}""")));

    private static Task<CampaignGraph> PlannedAsync() => FreezeAsync((campaign, list) =>
    {
        campaign.Noop("private").Writes("f");
        campaign.Expand("sub", list, s_bounds);
    });

    private static async Task<CampaignGraph> FreezeAsync(Action<Campaign, Output> add)
    {
        Campaign campaign = new("test");
        add(campaign, campaign.Noop("list").Writes("f").Output);
        return (await campaign.FreezeAsync(CancellationToken.None)).Graph;
    }
}
