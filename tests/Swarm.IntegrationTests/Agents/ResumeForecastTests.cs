using Swarm.Core.Queries;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>What a plan says about a resumed campaign, and what that campaign then does.</summary>
[Trait("Tier", "Full")]
public sealed class ResumeForecastTests
{
    [RequiresTool("nats-server")]
    public async Task A_plan_says_what_is_reused_what_runs_and_what_depends_on_that()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using CampaignRun first = await Pipeline("", "false").DispatchAsync(client);
        await first.Completion;
        Campaign edited = Pipeline("# edited", "true").Resume();

        CampaignPlan plan = await client.PlanAsync(edited);

        Assert.Equal(first.Id, plan.ResumedFrom);
        Assert.Equal(
            [
                "kept Reused ",
                "edited Runs the command changed",
                $"broken Runs it failed in {first.Id}, and the command changed",
                "reads-kept Reused ",
                "reads-edited Depends it runs if the result of 'edited' changes",
                "follows-edited Runs it runs after 'edited', which ran again",
                "table Runs it ran without the output of 'broken'",
            ],
            plan.Activities.Select(one => $"{one.Name} {one.Forecast} {one.ForecastReason}"));
        using CampaignRun second = await edited.DispatchAsync(client);
        CampaignQueries ended = await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(second.Id));
        Assert.Equal(
            plan.Activities.Select(one => one.Forecast != ReuseForecast.Runs),
            Enumerable.Range(0, plan.Activities.Count).Select(index => ended.Activity(index).IsReused));
    }

    [RequiresTool("nats-server")]
    public async Task A_plan_finds_the_changed_file_among_those_that_are_read_in_place()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string folder = swarm["alpha"].Options.Fabric.Root;
        Campaign campaign = new Campaign("in-place").Resume();
        foreach (string sample in (string[])["a", "b"])
        {
            await File.WriteAllTextAsync($"{folder}/{sample}.fq", "old");
            Activity copy =
                campaign.Step(sample).Bash("cat *.fq > x").Reads($"file://{folder}/{sample}.fq").Writes("x");
            campaign.Step("count", sample).Bash("wc x").Reads(copy.Output);
        }

        using CampaignRun first = await campaign.DispatchAsync(client);
        Assert.True((await first.Completion).Succeeded);
        await File.WriteAllTextAsync($"{folder}/b.fq", "newer");
        CampaignPlan plan = await client.PlanAsync(campaign);

        Assert.Equal(
            [
                "a Reused ",
                "b Runs the input 'b.fq' changed",
                "count-a Reused ",
                "count-b Depends it runs if the result of 'b' changes",
            ],
            plan.Activities.Select(one => $"{one.Name} {one.Forecast} {one.ForecastReason}"));
    }

    [RequiresTool("nats-server")]
    public async Task A_plan_names_a_sent_file_by_the_path_that_its_user_knows()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        Campaign campaign = new Campaign("sent").Resume();
        campaign.Step("count").Bash("wc a.fq").Reads(new UserFile(folder.Write("a.fq", "old")));
        using CampaignRun first = await campaign.DispatchAsync(client);
        await first.Completion;
        string path = folder.Write("a.fq", "newer");

        CampaignPlan plan = await client.PlanAsync(campaign);

        Assert.Equal($"the file '{path}' changed", Assert.Single(plan.Activities).ForecastReason);
    }

    [RequiresTool("nats-server")]
    public async Task A_forced_activity_is_not_taken_from_the_agent_s_cache()
    {
        Campaign campaign = new("forced");
        campaign.Step("stamp").Bash("echo $SWARM_CAMPAIGN > x").Writes("x").Repeatable();
        ActivitySpec stamp = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities[0];
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        foreach (string id in (string[])["first", "forced", "later"])
        {
            await swarm["alpha"].RunAsync(
                CampaignGraph.Create(CampaignId.Parse(id), id, [stamp with { IsForced = id == "forced" }], []));
        }

        Assert.Equal("forced\n", swarm["alpha"].Read("campaigns/later/stamp/x"));
    }

    private static Campaign Pipeline(string comment, string check)
    {
        Campaign campaign = new("forecast");
        Activity kept = campaign.Step("kept").Bash("echo 1 > x").Writes("x");
        Activity edited = campaign.Step("edited").Bash($"echo 2 > x {comment:raw}").Writes("x");
        Activity broken = campaign.Step("broken").Bash($"{check:raw}; echo 3 > x").Writes("x");
        campaign.Step("reads-kept").Bash("cat x").Reads(kept.Output);
        campaign.Step("reads-edited").Bash("cat x").Reads(edited.Output);
        campaign.Step("follows-edited").Bash("true").After(edited);
        campaign.Step("table").Bash("cat */x").Reads([.. new[] { kept, broken }.Survivors()]);
        return campaign;
    }
}
