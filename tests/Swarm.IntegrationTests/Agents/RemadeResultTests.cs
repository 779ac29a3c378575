using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A result that is lost and made again, after some activities have read it.</summary>
[Trait("Tier", "Full")]
public sealed class RemadeResultTests
{
    [RequiresTool("nats-server")]
    public async Task A_gather_does_not_mix_two_versions_of_a_random_split()
    {
        Campaign campaign = new("shuffled");
        Activity split = campaign.Step("split").Bash("mkdir d; seq 60 | shuf | split -l 10 - d/p; echo $$ > rest")
            .Writes("d", "rest");
        Activity each = campaign.ForEachFile(
            "each", split.Output["d"], (body, file) => body.Step("copy").Bash($"cat {file} > o").Writes("o"));
        campaign.Step("merge").Bash("cat each/*/o > all").Reads(each.Output.As("each")).Writes("all");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        CampaignQueries ended = await RunAndRemakeSplitAsync(swarm["alpha"], campaign);

        Assert.Equal(ActivityState.Completed, ended.State);
        string Read(string path) => swarm["alpha"].Read($"campaigns/{ended.Graph.Id}/{path}")!;
        Assert.Equal(string.Concat("abcdef".Select(part => Read($"split/d/pa{part}"))), Read("merge/all"));
        Assert.True(ended.Graph.TryFind("merge", out int merge));
        Assert.Equal(2, ended.Activity(merge).Attempt.Number);
    }

    [RequiresTool("nats-server")]
    public async Task A_list_that_now_has_other_lines_fails_its_block_and_names_the_remedy()
    {
        Campaign campaign = new("lines");
        Activity split = campaign.Step("split").Bash("seq 3 > same; seq 60 | shuf | paste -s > lines; echo $$ > rest")
            .Writes("same", "lines", "rest");
        campaign.ForEachLine("stays", split.Output["same"], (body, line) => body.Step("say").Bash($"echo {line}"));
        campaign.ForEachLine("each", split.Output["lines"], (body, line) => body.Step("say").Bash($"echo {line}"));
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        CampaignQueries ended = await RunAndRemakeSplitAsync(swarm["alpha"], campaign);

        Assert.Equal(ActivityState.Failed, ended.State);
        Assert.Matches("split/lines' was made again with other content.*--resume", ended.RootCauseMessage);
        Assert.True(ended.Graph.TryFind("stays.expand", out int unaffected));
        Assert.Equal(Attempt.First, ended.Activity(unaffected).Attempt);
    }

    [RequiresTool("nats-server")]
    public async Task Many_files_that_are_only_written_in_another_order_make_no_reader_run_again()
    {
        Campaign campaign = new("many");
        Activity split = campaign.Step("split").Bash(
                "mkdir d; n=0; for i in $(seq 40 | shuf); do echo $i > d/$i; touch -d @$((n += 1)) d/$i; done; "
                + "echo rest > rest")
            .Writes("d", "rest");
        campaign.Step("read").Bash("cat 7 > o").Reads(split.Output["d/7"]).Writes("o");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        CampaignQueries ended = await RunAndRemakeSplitAsync(swarm["alpha"], campaign);

        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal([2, 1], new[] { ended.Activity(0).Attempt.Number, ended.Activity(1).Attempt.Number });
    }

    // One output of the first activity is lost, in the store and where it was published.
    private static async Task<CampaignQueries> RunAndRemakeSplitAsync(LiveAgent agent, Campaign campaign)
    {
        using SwarmClient client = SwarmClient.Connect(agent.Options.Socket);
        using CampaignRun run = await campaign.DispatchAsync(client);
        CampaignId id = CampaignId.Parse(run.Id);
        Assert.Equal(ActivityState.Completed, (await agent.WaitForEndAsync(id)).State);
        string rest = Path.Combine(agent.Options.Fabric.Root, $"campaigns/{id}/split/rest");
        File.Delete(agent.Store.PathOf(Digest.Of(await File.ReadAllBytesAsync(rest)), executable: false)!);
        File.Delete(rest);

        Protocol.V1.RetryCampaignRequest retry = new() { Campaign = run.Id, Activities = { "split" } };
        Assert.Equal(1, (await agent.Client.RetryCampaignAsync(retry)).Lost);
        return await agent.WaitForEndAsync(id);
    }
}
