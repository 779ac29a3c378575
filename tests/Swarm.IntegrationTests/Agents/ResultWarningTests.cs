using Swarm.Analysis.Client;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>What the summary, the analysis and the results folder say of a completed campaign with a flaw.</summary>
[Trait("Run", "CI")]
public sealed class ResultWarningTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Killed_processes_and_a_missing_copy_are_reported_and_the_copy_follows_the_drain()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        using SwarmClient client = SwarmClient.Connect(swarm["beta"].Options.Socket);
        await client.DrainAsync();
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("left-1", "touch o; sleep 300 &", "o"),
            Orders.Sh("left-2", "touch o; sleep 300 &", "o"),
            Orders.Sh("kept", "echo kept > o", "o") with { Copies = 2 },
            Orders.Sh("clean", "touch o", "o"));

        Assert.Equal(ActivityState.Completed, (await swarm["alpha"].RunAsync(graph)).State);

        Assert.Collection(
            (await client.ShowCampaignAsync(graph.Id.Text)).Warnings,
            killed => Assert.Matches(@"^'left-.' and 1 more: a background process \('sleep'\) was killed", killed),
            copies => Assert.StartsWith("'kept': it ended with 1 of 2 copies (beta: ", copies));
        Assert.Equal(
            [("completed-with-warning", 1), ("completed-with-warning", 2)],
            (await AnalyzeAsync(client, graph)).Select(one => (one.Rule, one.Activities.Count)).Order());
        await client.DrainAsync(resume: true);
        await Until.HoldsAsync(() => swarm["beta"].Holds(Digest.Of("kept\n"u8)), s_limit, "the copy is made");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_lost_result_is_a_finding_and_leaves_the_earlier_results_whole()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta", "gamma");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using TempFolder folder = new();
        List<string> warnings = [];
        Task SaveAsync(CampaignGraph run, string to) => new ResultDownload(client, folder.Below(to), warnings.AddRange)
            .SaveAsync(run.Id.Text, OutputScope.Final, CancellationToken.None);
        CampaignGraph first = Make("echo 1 | tee d/old d/both");
        await swarm["alpha"].RunAsync(first);
        await SaveAsync(first, "out");
        CampaignGraph second = Make("echo 1 > d/also; echo 2 | tee d/new d/both");
        await swarm["alpha"].RunAsync(second);

        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();

        SwarmException lost = await Assert.ThrowsAsync<SwarmException>(() => SaveAsync(second, "out"));
        Assert.EndsWith("its folder still holds what was saved earlier", lost.Message);
        Assert.Equal(
            ["both", "old"], Directory.GetFiles(folder.Below("out", "make", "d")).Select(Path.GetFileName).Order());
        await Assert.ThrowsAsync<SwarmException>(() => SaveAsync(second, "fresh"));
        Assert.Matches("/out' also holds what is not a result of this run: .*d/both.*d/old", Assert.Single(warnings));
        Finding finding = Assert.Single(await AnalyzeAsync(client, second));
        Assert.Equal(("outputs-away", "beta"), (finding.Rule, finding.Agent));
        Assert.Equal($"swarm campaign run FILE --resume {second.Id}", finding.NextSteps[^1].Command);
        Assert.Empty(await AnalyzeAsync(client, first));

        static CampaignGraph Make(string line) =>
            Orders.Graph([], Orders.Sh("make", $"mkdir d; {line}", "d") with { Placement = new("beta") });
    }

    private static async Task<IReadOnlyList<Finding>> AnalyzeAsync(SwarmClient client, CampaignGraph graph)
    {
        CampaignTrace trace = await client.ReadTraceAsync(graph.Id.Text, CancellationToken.None);
        AnalysisContext context = await client.ReadAnalysisContextAsync(trace, s_limit, CancellationToken.None);
        return CampaignAnalyzer.Analyze(trace, context).Findings;
    }
}
