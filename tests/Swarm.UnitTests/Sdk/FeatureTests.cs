using Google.Protobuf;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>An SDK with three made-up features, against agents that have them or not; and the reverse check.</summary>
public sealed class FeatureTests : IAsyncLifetime
{
    private static readonly Feature[] s_features =
    [
        new("retries", "retrying activities") { IsUsedByCampaign = graph => graph.Activities.Any(a => a.Retries > 0) },
        new("list-all", "listing gone agents") { IsUsedByRequest = r => r is V1.ListAgentsRequest { All: true } },
        new("follow", "following logs") { IsUsedByRequest = r => r is V1.LogsRequest { Follow: true } },
    ];

    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync()
    {
        _agent = await FakeControl.StartAsync();
        _agent.Status.Version = "0.1.0";
    }

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Fact]
    public async Task A_campaign_is_refused_before_anything_is_uploaded_or_submitted()
    {
        using SwarmClient client = Connect(_agent);
        Campaign campaign = await CampaignAsync(retries: 1);

        SwarmException dispatch = await Assert.ThrowsAsync<SwarmException>(() => campaign.DispatchAsync(client));
        SwarmException plan = await Assert.ThrowsAsync<SwarmException>(() => client.PlanAsync(campaign));

        Assert.Equal(ErrorCode.PeerRefused, dispatch.Code);
        Assert.StartsWith(
            "Agent fake runs version 0.1.0, which does not support retrying activities (feature 'retries'). Upgrade",
            dispatch.Message,
            StringComparison.Ordinal);
        Assert.Equal(dispatch.Message, plan.Message);
        Assert.Equal(["ListCampaigns", "AgentStatus", "AgentStatus"], _agent.Calls);
    }

    [Fact]
    public async Task An_agent_that_has_the_feature_gets_the_campaign()
    {
        _agent.Status.Features.Add(["retries", "unknown-to-this-sdk"]);
        using SwarmClient client = Connect(_agent);

        using CampaignRun run = await (await CampaignAsync(retries: 1)).DispatchAsync(client);

        Assert.Single(_agent.Submitted);
    }

    [Fact]
    public async Task A_campaign_without_features_needs_no_extra_call_and_has_the_same_bytes()
    {
        using SwarmClient client = Connect(_agent);
        using SwarmClient featureless = new([Address(_agent)], TimeProvider.System, []);
        Campaign campaign = await CampaignAsync(retries: 0);

        await client.AgentsAsync();
        await client.PlanAsync(campaign);
        using CampaignRun first = await campaign.DispatchAsync(client);
        using CampaignRun second = await (await CampaignAsync(retries: 0)).DispatchAsync(featureless);

        Assert.DoesNotContain("AgentStatus", _agent.Calls);
        Assert.Equal(_agent.Submitted.First(), _agent.Submitted.Last());
    }

    [Fact]
    public async Task A_request_is_refused_before_it_is_sent()
    {
        using SwarmClient client = Connect(_agent);

        SwarmException unary = await Assert.ThrowsAsync<SwarmException>(() => client.AgentsAsync(all: true));
        SwarmException stream = await Assert.ThrowsAsync<SwarmException>(
            async () => await client.LogsAsync(new LogQuery("c1", "a", 1) { Follow = true }).ToListAsync());

        Assert.Contains("'list-all'", unary.Message, StringComparison.Ordinal);
        Assert.Contains("'follow'", stream.Message, StringComparison.Ordinal);
        Assert.Equal(["AgentStatus", "ShowCampaign", "AgentStatus"], _agent.Calls);
    }

    [Fact]
    public async Task A_submission_does_not_fail_over_to_an_agent_without_the_feature()
    {
        await using FakeControl newer = await FakeControl.StartAsync("newer");
        newer.Status.Features.Add("retries");
        newer.LosesSubmissions = true;
        using SwarmClient client = Connect(newer, _agent);
        Campaign campaign = await CampaignAsync(retries: 1);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => campaign.DispatchAsync(client));

        Assert.Contains("'retries'", refused.Message, StringComparison.Ordinal);
        Assert.Single(newer.Submitted);
        Assert.Empty(_agent.Submitted);
    }

    [Fact]
    public void Feature_names_are_unique_and_well_formed()
    {
        Assert.Distinct(Feature.All.Select(feature => feature.Name));
        Assert.All(Feature.All, feature => Assert.Matches("^[a-z0-9]+(-[a-z0-9]+)*$", feature.Name));
    }

    // Field 99, set to 1, at each level of a campaign.
    [Theory]
    [InlineData("980601", "swarm.v1.Campaign")]
    [InlineData("1a060a0161980601", "swarm.v1.Activity")]
    [InlineData("1a053203980601", "swarm.v1.Input")]
    [InlineData("1a056203980601", "swarm.v1.Resources")]
    [InlineData("2203980601", "swarm.v1.CarriedFile")]
    public void An_unknown_field_is_found_at_any_depth(string hex, string message)
    {
        byte[] bytes = [.. Everything().ToByteArray(), .. Convert.FromHexString(hex)];

        SwarmException refused = Assert.Throws<SwarmException>(() => UnknownFields.RequireNone(bytes, "agent a"));

        Assert.Equal(ErrorCode.CampaignInvalid, refused.Code);
        Assert.Contains($"field 99 of {message}, which agent a", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Known_fields_pass_and_malformed_bytes_are_left_to_the_decoder()
    {
        Assert.Null(Record.Exception(() => UnknownFields.RequireNone(Everything().ToByteArray(), "agent a")));
        Assert.Null(
            Record.Exception(() => UnknownFields.RequireNone(Convert.FromHexString("1afdffffff07"), "agent a")));
    }

    private static V1.Campaign Everything() => new()
    {
        Id = "c",
        Traceparent = "t",
        Files = { new V1.CarriedFile { Path = "f", Digest = ModelCodec.Encode(Digest.Of("f"u8)) } },
        Activities =
        {
            Enumerable.Range(0, 500).Select(i => new V1.Activity
            {
                Name = $"a{i}",
                Options = { { "k", "v" } },
                Inputs = { new V1.Input { Reference = "f" }, new V1.Input() },
                Resources = new V1.Resources { Gpus = 1 },
                Intermediate = true,
            }),
        },
    };

    private static AgentAddress Address(FakeControl agent) => AgentAddress.OfSocket(agent.Name, agent.Socket);

    private static SwarmClient Connect(params FakeControl[] agents) =>
        new([.. agents.Select(Address)], TimeProvider.System, s_features);

    private async Task<Campaign> CampaignAsync(int retries)
    {
        await File.WriteAllTextAsync(Path.Combine(_agent.Folder.FullName, "a.txt"), "hello");
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        campaign.Run("a", "cat", "a.txt").Reads("a.txt").Retry(retries);
        return campaign;
    }
}
