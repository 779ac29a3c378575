using Swarm.Agent.Configuration;
using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>A swarm whose agents differ in the environments that they can provide.</summary>
[Trait("Tier", "Full")]
public sealed class PlacementTests : EnvironmentTestBase
{
    [RequiresTool("nats-server", "/etc/profile.d/modules.sh")]
    public async Task Work_goes_to_the_agent_with_the_module_or_the_secret_and_its_provenance_has_the_module()
    {
        Folder.Write("modules/beam/1.2", "#%Module\nsetenv BEAM 7\n");
        SecretOptions secret = new() { Name = "fruit", File = WritePrivate("fruit", "pear"), Owners = ["*"] };
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with
        {
            Speed = options.Name == "bare" ? 100 : 1,
            Execution = options.Name == "bare"
                ? options.Execution with { Modules = new() { Home = Folder.Below("none") } }
                : options.Execution with { Modules = new() { Paths = [Folder.Below("modules")] }, Secrets = [secret] },
        };
        LiveAgent bare = await swarm.AddAsync("bare");
        await swarm.AddAsync("full");

        // While the other agent is busy, the one without the secret gets the first attempt.
        string gate = Folder.Below("gate");
        ActivitySpec blocker = Line("shell", $"touch {gate}.began x; until [ -e {gate} ]; do sleep 0.1; done");
        await bare.SubmitAsync(Orders.Graph([], blocker.On("full") with { Resources = new Resources(2000, 0, 0) }));
        await TempFolder.WaitForFileAsync($"{gate}.began");
        CampaignGraph graph = Orders.Graph(
            [],
            Line("shell", "[ $BEAM = 7 ] > x", ("environment.modules", "beam")),
            Line("shell", "[ $A = pear ] > x", ("environment.secrets", "A=fruit")) with
            {
                Name = "secret",
                ExpectedTime = TimeSpan.FromHours(1),
            });

        await bare.SubmitAsync(graph);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket("bare", bare.Options.Socket)]);
        await client.WatchAsync(graph.Id.Text, 0, limit.Token)
            .FirstAsync(change => change is { Activity: "secret", Attempt: 2 }, limit.Token);
        Folder.Write("gate", "");
        CampaignQueries campaign = await bare.WaitForEndAsync(graph.Id);

        Assert.Equal("", campaign.RootCauseMessage);
        Assert.Equal([1, 2], [campaign.Activity(0).Attempt.Number, campaign.Activity(1).Attempt.Number]);
        Assert.Contains("its modules: beam/1.2", await bare.ExplainAsync(campaign.Graph.Id, "make"));
        Lineage lineage = await client.ReadLineageAsync("last/make/x", CancellationToken.None);
        Assert.Equal("modules: beam/1.2", Assert.Single(lineage.Runs).Environment);
    }
}
