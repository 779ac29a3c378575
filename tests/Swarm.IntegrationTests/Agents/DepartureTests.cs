using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>An agent that stops cleanly.</summary>
public sealed class DepartureTests
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task The_last_member_needs_no_loss_claim_and_no_log_of_the_generators_that_ran_there()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure =
            options => options with { Agreement = options.Agreement with { LossWait = TimeSpan.FromHours(1) } };
        LiveAgent beta = await swarm.AddAsync("beta");
        Campaign campaign = new("grown");
        Activity list = campaign.Step("list").Bash("echo 1 > table").Writes("table");
        campaign.ForEachLine("each", list.Output["table"], (body, _) => body.Step("noop").Bash("true"));
        using SwarmClient first = SwarmClient.Connect(beta.Options.Socket);
        using CampaignRun run = await campaign.DispatchAsync(first);
        await beta.WaitForEndAsync(CampaignId.Parse(run.Id));
        LiveAgent alpha = await swarm.AddAsync("alpha");

        await beta.StopAsync();
        await swarm.CrashAsync("beta");

        await swarm.WaitForViewAsync();
        using SwarmClient client = SwarmClient.Connect(alpha.Options.Socket);
        Assert.Empty(await client.LogsAsync(new LogQuery(run.Id, "each")).ToListAsync());
    }
}
