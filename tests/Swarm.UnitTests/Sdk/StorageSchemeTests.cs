using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>Whether a word before <c>://</c> is a scheme or an agent is settled before a campaign is stored.</summary>
public sealed class StorageSchemeTests
{
    [Fact]
    public void A_stored_reference_without_the_mark_stays_a_path_at_an_agent() =>
        Assert.Equal(new DataRef.At(new Placement("root"), "host/x", false), DataRef.Parse("root://host//x"));

    [Theory]
    [InlineData("url:ROOT://host:1094//a/./b/", "url:root://host:1094//a/b")]
    [InlineData("url:osdf:///a/b c", "url:osdf:///a/b c")]
    [InlineData("url:gs://bucket/", "url:gs://bucket")]
    public void A_marked_URL_has_one_form(string text, string stored)
    {
        Assert.Equal(stored, Assert.IsType<DataRef.Uri>(DataRef.Parse(text)).ToString());
        Assert.Equal(DataRef.Parse(text), DataRef.Parse(stored));
    }

    [Theory]
    [InlineData("url:davs://ann:secret@host/x", "password")]
    [InlineData("url:root://host//x?authz=secret", "query")]
    [InlineData("url:root://-host/x", "no valid host")]
    [InlineData("url:root://host/../x", "leaves its root")]
    [InlineData("url:root://host/*", "name one file")]
    [InlineData("url:osdf:///", "names no file")]
    [InlineData("url:file:///etc/passwd", "cannot follow 'url:'")]
    public void A_URL_that_is_not_plain_is_refused_without_showing_a_secret(string text, string problem)
    {
        string message = Assert.Throws<FormatException>(() => DataRef.Parse(text)).Message;

        Assert.Contains(problem, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Presets_and_offers_are_schemes_unless_an_agent_has_the_name()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Agents.Agents.Add(
            new V1.AgentEntry { Agent = "gs", Aliases = { "dav" }, Plugins = { "tape://" }, Offered = new() });
        using SwarmClient client = agent.Connect();
        Campaign campaign = new("c");
        campaign.Step("a").Run("cat", "root://h//a", "--in=tape://h/b", "gs://h/c", "url:gs://h//e")
            .Reads("root://h//a", "tape://h/b", "gs://h/c", "dav://h/d", "url:gs://h/e", "other://h/f")
            .Writes("davs://h/out");
        campaign.KeepAtSite("root://h//a");

        CampaignGraph graph = CampaignCodec.Decode(
            CampaignCodec.Encode((await campaign.FreezeAsync(client, CancellationToken.None)).Graph));

        ActivitySpec step = graph.Activities[0];
        Assert.Equal(
            ["url:root://h//a", "url:tape://h/b", "gs://h/c", "dav://h/d", "url:gs://h/e", "other://h/f"],
            step.Inputs.Select(input => $"{input.Ref}"));
        Assert.Equal(["cat", "url:root://h//a", "--in=url:tape://h/b", "gs://h/c", "url:gs://h/e"], step.Arguments);
        Assert.Equal(("url:davs://h/out", Placement.Anywhere), ($"{step.Outputs[0]}", step.Placement));
        Assert.Equal([step.Inputs[0].Ref], graph.Settings.KeptAtSite);
    }

    [Fact]
    public async Task A_campaign_is_not_frozen_with_guessed_schemes()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Refusal = ErrorCode.NotAllowed;
        using SwarmClient client = agent.Connect();
        Campaign campaign = new("c");
        Activity step = campaign.Step("a").Run("true").Reads("gs://h/c");

        SwarmException failure = await Assert.ThrowsAsync<SwarmException>(() => campaign.FreezeAsync(client, default));

        Assert.Equal(ErrorCode.NotAllowed, failure.Code);
        step.Writes("https://h/out");
        await Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(client, default));
    }

    [Fact]
    public async Task Every_word_is_an_agent_for_a_stand_in_without_a_roster()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.HasRoster = false;
        using SwarmClient client = agent.Connect();
        Campaign campaign = new("c");
        campaign.Step("a").Run("true").Reads("gs://h/c");

        Assert.IsType<DataRef.At>((await campaign.FreezeAsync(client, default)).Graph.Activities[0].Inputs[0].Ref);
    }

    [Fact]
    public void A_sub_campaign_has_the_schemes_of_its_bounds()
    {
        SubCampaign body = new([Step("root://h//a", "davs://h/b")], []);

        ActivitySpec step = UrlResolver.Within(new() { Data = ["url:root://h"] }, []).Resolve(body).Activities[0];

        Assert.Equal("url:root://h//a davs://h/b", $"{step.Inputs[0].Ref} {step.Outputs[0]}");
    }

    [Theory]
    [InlineData("root:// tape://", null)]
    [InlineData("root://(read-only) tape://", null)]
    [InlineData("tape://", "it has no command for root:// (install xrdcp and restart it)")]
    [InlineData("root://", "it has no command for tape:// (add one to movers.commands and restart it)")]
    [InlineData("root:// tape://(read-only)", "it can only read tape:// (add 'put' to its entry in movers.commands)")]
    public void An_activity_needs_an_agent_that_offers_its_schemes(string offers, string? refusal)
    {
        Capabilities agent = new(["noop", .. offers.Split(' ')], [], [], Resources.OneCore, 1000);

        Assert.Equal(refusal, agent.GetRefusalReason(AgentId.Parse("a"), Step("url:root://h/a", "url:tape://h/b")));
    }

    [Fact]
    public void One_source_of_an_input_is_enough()
    {
        ActivitySpec step = Step("url:root://h/a", "b");
        step = step with { Inputs = [step.Inputs[0] with { Mirrors = [new("osdf", "/a")] }] };

        Assert.True(new Capabilities(["noop", "osdf://"], [], [], Resources.OneCore, 1000).CanRun(default, step));
    }

    private static ActivitySpec Step(string input, string output) => new()
    {
        Name = "a",
        Plugin = "noop",
        Inputs = [ActivityInput.Of(DataRef.Parse(input))],
        Outputs = [DataRef.Parse(output)],
    };
}
