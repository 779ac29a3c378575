using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An agent lists activities by step, and says what each step runs.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class StepListingTests
{
    [RequiresTool("nats-server")]
    public async Task Activities_are_selected_by_step_and_the_definition_has_no_secrets()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("steps");
        campaign.Step("liver").Bash("true 'a b' --password hunter2\ntrue").InStep("align");
        campaign.Step("NA12878").Bash("true").InStep("align");
        campaign.Step("report").Bash("true");
        string id = (await campaign.DispatchAsync(client)).Id;

        CampaignDefinition definition = await client.ReadDefinitionAsync(id, CancellationToken.None);

        Assert.Equal(["liver", "NA12878"], await NamesAsync("align"));
        Assert.Equal(["report"], await NamesAsync("report"));
        Assert.Contains(
            "has no step 'algn'; did you mean 'align'?",
            (await Assert.ThrowsAsync<SwarmException>(() => NamesAsync("algn"))).Message,
            StringComparison.Ordinal);
        Assert.Equal(
            [("align", "true 'a b' --password ***\ntrue"), ("report", "true")],
            definition.Steps.Select(step => (step.Name, step.Command)));

        async Task<string[]> NamesAsync(string step) => await client
            .ListActivitiesAsync(id, new ActivityFilter { Step = step }).Select(one => one.Name).ToArrayAsync();
    }
}
