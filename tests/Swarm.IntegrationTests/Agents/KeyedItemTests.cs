using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Fan-outs whose items are keyed by their content, or selected by a pattern.</summary>
[Trait("Tier", "Full")]
public sealed class KeyedItemTests
{
    [RequiresTool("nats-server")]
    public async Task A_new_first_line_reruns_no_other_and_a_bad_key_fails_the_generator()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        await RunAsync(swarm, Lines("b,1 c/d,2"));

        CampaignQueries longer = await RunAsync(swarm, Lines("a,0 b,1 c/d,2"));
        CampaignQueries repeated = await RunAsync(swarm, Lines("a,0 b,1 a,2"));
        CampaignQueries empty = await RunAsync(swarm, Lines("a,0 ,1"));

        string digest = Digest.Of("c/d"u8).ToString()[..8];
        Assert.Equal(
            [("each.say.a", false), ("each.say.b", true), ($"each.say.c_d-{digest}", true)],
            longer.Graph.Activities.Index().Skip(3)
                .Select(one => (one.Item.Name, longer.Activity(one.Index).IsReused)));
        Assert.Equal("b 1\n", swarm["alpha"].Read($"campaigns/{longer.Graph.Id}/each/b/said"));
        Assert.Contains("lines 1 and 3 have the same key 'a'", repeated.RootCauseMessage, StringComparison.Ordinal);
        Assert.Contains("line 2 has no key", empty.RootCauseMessage, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_pattern_selects_files_by_name_or_by_path()
    {
        Campaign campaign = new("patterns");
        Activity make = campaign.Step("make").Bash("mkdir -p d/sub; touch d/a.fq d/b.txt d/sub/c.fq d/sub/e.txt")
            .Writes("d");
        campaign.ForEachFile("name", make.Output["d"], "*.fq", (body, file) =>
            body.Step("say").Bash($"echo {file.Name}"));
        campaign.ForEachFile("path", make.Output["d"], "s*/*.txt", (body, file) =>
            body.Step("say").Bash($"cat {file}"));
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        CampaignQueries ended = await RunAsync(swarm, campaign);

        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal(
            ["name.say.a", "name.say.c", "path.say.e"],
            ended.Graph.Activities.Skip(5).Select(one => one.Name).Order(StringComparer.Ordinal));
    }

    private static Campaign Lines(string lines)
    {
        Campaign campaign = new Campaign("keyed").Resume();
        Activity list = campaign.Step("list").Bash($"printf '%s\\n' {lines:raw} > list").Writes("list");
        campaign.ForEachLine(
            "each",
            list.Output["list"],
            (body, line) => body.Step("say").Bash($"echo {line.Key} {line[1]} > said").Writes("said"),
            separator: ',').KeyedBy(0);
        return campaign;
    }

    private static async Task<CampaignQueries> RunAsync(LiveSwarm swarm, Campaign campaign)
    {
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using CampaignRun run = await campaign.DispatchAsync(client);
        return await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(run.Id));
    }
}
