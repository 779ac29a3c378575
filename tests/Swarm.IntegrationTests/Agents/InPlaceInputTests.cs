using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Inputs that programs read where they are, while their user can still edit them.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class InPlaceInputTests
{
    [RequiresTool("nats-server")]
    public async Task What_was_made_while_its_input_changed_is_made_again_unless_it_starts_at_most_once()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Cores = 3 };
        await swarm.AddAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string root = swarm["alpha"].Options.Fabric.Root;
        string wait = $"touch {root}/$SWARM_ACTIVITY; until [ -e {root}/go ]; do sleep 0.1; done";
        await File.WriteAllTextAsync($"{root}/g.fa", "old");
        Campaign campaign = new("edited") { Launch = new() { IsLocal = true } };
        campaign.Step("user").Bash($"{wait:raw}; cat {new UserFile($"{root}/g.fa")} > {Out("x")}").Repeatable();
        Input marked = new Input("alpha://g.fa").ReadOnly();
        campaign.Step("marked").Bash($"cat {marked} > {Out("x")}; {wait:raw}").Repeatable();
        campaign.Step("once").Bash($"cat {marked} > {Out("x")}; {wait:raw}").AtMostOnce();
        CampaignRun first = await campaign.DispatchAsync(client);
        await Task.WhenAll(
            ((string[])["user", "marked", "once"]).Select(name => TempFolder.WaitForFileAsync($"{root}/{name}")));

        await File.WriteAllTextAsync($"{root}/g.fa", "edited");
        await File.WriteAllTextAsync($"{root}/go", "");
        Assert.Contains(
            "has changed", (await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(first.Id))).RootCauseMessage);
        Sdk.Views.ActivitySummary again = (await client.ShowActivityAsync(first.Id, "marked")).Summary;
        Assert.Equal((ActivityState.Completed, 2, ""), (again.State, again.Attempt, again.Message));
        Assert.Equal("edited", swarm["alpha"].Read($"campaigns/{first.Id}/marked/x"));
        Assert.Contains(
            "g.fa' changed while it ran", (await client.ShowActivityAsync(first.Id, "once")).Summary.Message);
        Assert.Equal("old", swarm["alpha"].Read($"campaigns/{first.Id}/once/x"));

        await File.WriteAllTextAsync($"{root}/g.fa", "old");
        CampaignRun second = await campaign.Resume().DispatchAsync(client);
        await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(second.Id));
        Assert.Equal("old", swarm["alpha"].Read($"campaigns/{second.Id}/user/x"));
        Assert.Equal("old", swarm["alpha"].Read($"campaigns/{second.Id}/marked/x"));
    }

    [RequiresTool("nats-server")]
    public async Task A_folder_can_hold_links_to_files_elsewhere()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string root = swarm["alpha"].Options.Fabric.Root;
        Directory.CreateDirectory($"{root}/reads/lane");
        await File.WriteAllTextAsync($"{root}/reads/own", "1");
        await File.WriteAllTextAsync($"{root}/raw", "2");
        File.CreateSymbolicLink($"{root}/reads/lane/linked", "../../raw");
        Campaign campaign = new("linked") { Launch = new() { IsLocal = true } };
        UserFile reads = new($"{root}/reads");
        campaign.Step("all").Bash($"cat {reads}/own {reads}/lane/* > {Out("x")}");

        CampaignRun run = await campaign.DispatchAsync(client);

        Assert.True((await run.Completion).Succeeded);
        Assert.Equal("12", swarm["alpha"].Read($"campaigns/{run.Id}/all/x"));
    }
}
