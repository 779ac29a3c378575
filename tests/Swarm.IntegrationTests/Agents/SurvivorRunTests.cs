using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Activities that gather what succeeded, at a real agent.</summary>
[Trait("Tier", "Full")]
public sealed class SurvivorRunTests
{
    [RequiresTool("nats-server")]
    public async Task A_table_has_the_survivors_of_a_list_and_of_a_block_and_a_retry_completes_it()
    {
        Campaign campaign = new("survivors");
        const string FailsFirst = "[ $s != b ] || [ $SWARM_ATTEMPT != 1 ]; echo $s > row";
        Activity[] checks =
            [.. "abc".Select(s => campaign.Step("check", s).Bash($"s={s}; {FailsFirst:raw}").Writes("row"))];
        Activity list = campaign.Step("list").Bash("printf '%s\\n' a b c > list").Writes("list");
        Activity each = campaign.ForEachLine(
            "each", list.Output["list"], (body, line) =>
                body.Step("check").Bash($"s={line}; {FailsFirst:raw}").Writes("row"));
        campaign.Step("table").Bash("echo check-*/row each/*/row missing $SWARM_MISSING_COUNT: $SWARM_MISSING > table")
            .Reads([.. checks.Survivors(), each.InOrder().Survivors().Output.As("each")]).Writes("table");
        campaign.Step("tell").Bash("true").AsHook(HookEvent.End);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent agent = swarm["alpha"];
        using SwarmClient client = SwarmClient.Connect(agent.Options.Socket);

        using CampaignRun run = await campaign.DispatchAsync(client);
        CampaignQueries ended = await agent.WaitForEndAsync(CampaignId.Parse(run.Id));

        Assert.Equal(ActivityState.Failed, ended.State);
        Assert.Equal(
            "check-a/row check-c/row each/00001/row each/00003/row missing 2: check-b each.check.2\n",
            agent.Read($"campaigns/{run.Id}/table/table"));

        await agent.Client.RetryCampaignAsync(new Protocol.V1.RetryCampaignRequest { Campaign = run.Id });
        ended = await agent.WaitForEndAsync(CampaignId.Parse(run.Id));

        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal(
            "check-a/row check-b/row check-c/row each/00001/row each/00002/row each/00003/row missing 0:\n",
            agent.Read($"campaigns/{run.Id}/table/table"));

        // The table and the hook ran twice, and no agent is to blame for that.
        CampaignTrace trace = await client.ReadTraceAsync(run.Id, default);
        Assert.Equal(
            ["each", "table", "tell"],
            trace.Activities.Where(one => one.Attempts[0].IsOutdated).Select(one => one.Name));
        Assert.DoesNotContain(
            CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty).Findings, one => one.Origin == FaultOrigin.Agent);
    }

    [RequiresTool("nats-server")]
    public async Task A_program_and_a_map_do_not_get_the_arguments_that_name_a_missing_input()
    {
        Campaign campaign = new("arguments");
        Activity[] checks =
            [.. "abc".Select(s => campaign.Step("check", s).Bash($"[ {s} != b ]; echo {s} > row").Writes("row"))];
        Input[] rows = [.. checks.Select(check => check.Output["row"]).Survivors()];
        campaign.Step("cat").Run("cat", rows).Stdout("all");
        campaign.Step("sort").Run("sort", "-r", "-o", "sorted{n}", rows).By("map").ForEach("n", [1]).Writes("sorted1");
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);

        using CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;

        Assert.Equal("a\nc\n", swarm["alpha"].Read($"campaigns/{run.Id}/cat/all"));
        Assert.Equal("c\na\n", swarm["alpha"].Read($"campaigns/{run.Id}/sort/sorted1"));
    }

    [RequiresTool("nats-server", "bwrap", "podman", "runc")]
    public async Task A_sandbox_and_a_container_get_the_survivors_and_the_missing_names()
    {
        using TempFolder folder = new();
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, folder.Below("small.tar"));
        Campaign campaign = new("enclosed");
        Activity[] checks =
            [.. "abc".Select(s => campaign.Step("check", s).Bash($"[ {s} != b ]; echo {s} > row").Writes("row"))];
        Activity Table(string name) => campaign.Step(name).Run("sh", "-c", "cat */row; echo $SWARM_MISSING")
            .Reads([.. checks.Survivors()]).Stdout("all");
        Table("sandboxed").With("sandbox", "yes");
        Table("contained").Container(new UserFile(folder.Below("small.tar")).ToString());
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Execution = PrivatePodman.OptionsIn(folder) };
        LiveAgent agent = await swarm.AddAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(agent.Options.Socket);

        using CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;

        Assert.Equal("a\nc\ncheck-b\n", agent.Read($"campaigns/{run.Id}/sandboxed/all"));
        Assert.Equal("a\nc\ncheck-b\n", agent.Read($"campaigns/{run.Id}/contained/all"));
    }
}
