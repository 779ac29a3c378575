using Grpc.Core;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Analysis.Client;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A result that no running agent holds is away or lost, and the status and its campaign agree.</summary>
[Trait("Run", "CI")]
public sealed class MissingResultTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_result_is_away_until_its_agent_is_evicted_and_then_lost_until_it_is_made_again()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        using SwarmClient client = SwarmClient.Connect(alpha.Options.Socket);
        await alpha.Client.DrainAsync(new V1.DrainRequest());
        string id = await RunAsync(alpha, Make("old"));
        await alpha.Client.DrainAsync(new V1.DrainRequest { Resume = true });

        // It is no longer among the newest campaigns, which are examined first.
        for (int i = 0; i < 11; i++)
        {
            await RunAsync(alpha, Make($"new {i}", "alpha"));
        }

        Assert.Empty(await FindingsAsync(alpha));

        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        V1.HealthFinding away = Assert.Single(await FindingsAsync(alpha));
        Assert.Equal(("result-away", true), (away.Check, away.IsNote));
        Assert.EndsWith($"({id}) are away with beta", away.What);
        Assert.Equal($"bring beta back, or make them again with 'swarm campaign retry {id}'", away.Remedy);
        Assert.Equal(["beta"], Assert.Single(await MissingAsync(client, id)).Awaited);
        Assert.Equal("run 'swarm data copies 2', and start beta again", await AdviceOnCopiesAsync(alpha));

        await client.EvictAsync("beta", "", CancellationToken.None);
        Assert.EndsWith("add a second host with 'swarm invite NEW'", await AdviceOnCopiesAsync(alpha));
        V1.HealthFinding lost = Assert.Single(await FindingsAsync(alpha));
        Assert.Equal(("result-lost", false), (lost.Check, lost.IsNote));
        Assert.Contains($"'swarm campaign retry {id}'", lost.Remedy);
        Assert.Equal("lost at beta", Assert.Single(await MissingAsync(client, id)).Whereabouts);

        CampaignOwner other = new("ann", []);
        Assert.DoesNotContain(
            (await alpha.Get<SwarmHealth>().AnswerAsync(new(), other, default)).Findings, IsAboutResults);
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => alpha.Get<MissingResultHandler>().FindAsync(new() { Campaign = id }, other, default));
        Assert.Equal(ErrorCode.NotAllowed, refused.Code);

        Assert.Equal(1, await client.RetryCampaignAsync(id, []));
        await alpha.WaitForEndAsync(CampaignId.Parse(id));
        Assert.Empty(await FindingsAsync(alpha));
        Assert.Empty(await MissingAsync(client, id));
    }

    [RequiresTool("nats-server")]
    public async Task A_result_that_its_running_agent_lacks_is_lost_until_its_campaign_is_deleted()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        using SwarmClient client = SwarmClient.Connect(alpha.Options.Socket);
        string id = await RunAsync(alpha, Make("gone", "beta"));

        File.Delete($"{beta.Options.Fabric.Root}/campaigns/{id}/make/out");
        File.Delete(beta.Store.PathOf(Digest.Of("gone\n"u8), executable: false)!);

        Assert.Equal("lost", Assert.Single(await MissingAsync(client, id)).State);
        Assert.Equal("result-lost", Assert.Single(await FindingsAsync(alpha)).Check);
        await alpha.Client.DeleteCampaignAsync(new V1.DeleteCampaignRequest { Campaign = id });
        Assert.Empty(await FindingsAsync(alpha));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_result_whose_maker_is_evicted_is_only_away_while_a_keeper_may_return()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        LiveAgent alpha = await swarm.AddAsync("alpha", fabric => fabric with { KeepCopies = false });
        await swarm.AddAsync("beta");
        await swarm.AddAsync("keeper");
        using SwarmClient client = SwarmClient.Connect(alpha.Options.Socket);
        string copied = await RunAsync(alpha, Make("copied", "beta") with { Copies = 2 });
        string single = await RunAsync(alpha, Make("single", "beta"));

        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        await client.EvictAsync("beta", "", CancellationToken.None);
        Assert.Empty(await MissingAsync(client, copied));
        await swarm.CrashAsync("keeper");
        await swarm.WaitForViewAsync();

        Assert.Equal(["keeper"], Assert.Single(await MissingAsync(client, copied)).Awaited);
        MissingResult lost = Assert.Single(await MissingAsync(client, single));
        Assert.Equal((true, false), (lost.IsLost, lost.CanRetry));
        Assert.Equal(
            "change their activity's placement or needs to fit a running agent, then make them again with "
                + $"'swarm campaign run FILE --resume {single}'",
            lost.GetRemedy());
        V1.RetryCampaignReply retried = await alpha.Client.RetryCampaignAsync(new() { Campaign = single });
        Assert.Contains("agent 'beta' was evicted: change the activity's placement", retried.Warning);

        await swarm.AddAsync("keeper");
        Assert.Equal("result-lost", Assert.Single(await FindingsAsync(alpha)).Check);

        // Another campaign makes the same bytes, as a resume does.
        await RunAsync(alpha, Make("single", "alpha"));
        Assert.Empty(await FindingsAsync(alpha));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_emptied_disk_shows_in_old_and_archived_campaigns()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        using SwarmClient client = SwarmClient.Connect(alpha.Options.Socket);
        string[] old = [await RunAsync(alpha, Make("one", "beta")), await RunAsync(alpha, Make("two", "beta"))];
        ActivitySpec publish = Orders.Sh("make", "echo copied > ../../out/named", "beta://results/named");
        string copied = await RunAsync(alpha, publish with { Placement = new("beta"), Copies = 2 });
        await Task.WhenAll(Enumerable.Range(0, 11).Select(i => RunAsync(alpha, Make($"new {i}", "alpha"))));
        await swarm.SnapshotAsync();
        Assert.Empty(await FindingsAsync(alpha));
        Assert.Equal(" on beta", await WhereAsync());

        string root = swarm["beta"].Options.Fabric.Root;
        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        Directory.Delete(root, recursive: true);
        LiveAgent beta = await swarm.AddAsync("beta");

        foreach (LiveAgent agent in (LiveAgent[])[alpha, beta])
        {
            V1.HealthFinding lost = Assert.Single(await FindingsAsync(agent));
            Assert.Equal("result-lost", lost.Check);
            Assert.All(old, id => Assert.Contains(id, lost.What));
            Assert.EndsWith("do the same for each of the other campaigns", lost.Remedy);
        }

        Assert.Equal(", no longer on beta, a copy on alpha", await WhereAsync());
        SwarmException gone = await Assert.ThrowsAsync<SwarmException>(
            () => client.Find("beta://results/named").SaveAsAsync(Path.Combine(root, "fetched")));
        Assert.Contains("--resume CAMPAIGN' puts it back", gone.Message);

        async Task<string> WhereAsync()
        {
            CampaignReport report = await client.ShowCampaignAsync(copied);
            return (await OutputWhereabouts.ReadAsync(client, report, default)).Describe(report.Published[0]);
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_retry_is_neither_advised_nor_accepted_once_the_signer_is_revoked()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        await alpha.Client.DrainAsync(new V1.DrainRequest());

        // In a swarm with one user, the agent that takes a campaign signs it.
        string id = await RunAsync(swarm["beta"], Make("left"));
        await alpha.WaitForEndAsync(CampaignId.Parse(id));
        await alpha.Client.DrainAsync(new V1.DrainRequest { Resume = true });
        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        Assert.Contains("campaign retry", Assert.Single(await FindingsAsync(alpha)).Remedy);
        string ca = AuthorityFolder.OfAgent(alpha.Options.State);
        Authority.Revoke(ca, PrincipalKind.Agent, "beta", "left the lab", TimeProvider.System);
        alpha.Get<PeerIdentity>().Credentials.Trust.TryAdopt(Authority.ReadTrustList(ca, TimeProvider.System));

        Assert.StartsWith(
            "bring beta back, or make them in a new campaign", Assert.Single(await FindingsAsync(alpha)).Remedy);
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => alpha.Client.RetryCampaignAsync(new() { Campaign = id }).ResponseAsync);
        Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);
        Assert.All(["left the lab", "'swarm campaign run FILE'"], text => Assert.Contains(text, refused.Status.Detail));
        Assert.Equal(ActivityState.Completed, await alpha.StateOfAsync(id));
    }

    private static ActivitySpec Make(string text, string? agent = null)
    {
        ActivitySpec make = Orders.Sh("make", $"echo {text} > out", "out");
        return agent is null ? make : make with { Placement = new Placement(agent) };
    }

    private static async Task<string> RunAsync(LiveAgent agent, ActivitySpec activity) =>
        (await agent.RunAsync(Orders.Graph([], activity))).Graph.Id.Text;

    private static Task<IReadOnlyList<MissingResult>> MissingAsync(SwarmClient client, string campaign) =>
        client.Copies.FindMissingAsync(campaign, null, onlyOfAbsent: false, CancellationToken.None);

    private static async Task<string> AdviceOnCopiesAsync(LiveAgent agent) => Assert.Single(
        (await agent.Client.SwarmHealthAsync(new())).Findings,
        one => one.What.StartsWith("results have one", StringComparison.Ordinal)).Remedy;

    private static bool IsAboutResults(V1.HealthFinding finding) => finding.Check is "result-away" or "result-lost";

    // On a busy machine, one check may not get through all campaigns.
    private static async Task<V1.HealthFinding[]> FindingsAsync(LiveAgent agent)
    {
        V1.HealthFinding[] findings = [];
        await Until.HoldsAsync(
            async () => (findings = await agent.Get<ResultCheck>().RunAsync(default)).All(IsAboutResults),
            s_timeout,
            "all campaigns are checked");
        Assert.Equal(findings, (await agent.Client.SwarmHealthAsync(new())).Findings.Where(IsAboutResults));
        return findings;
    }
}
