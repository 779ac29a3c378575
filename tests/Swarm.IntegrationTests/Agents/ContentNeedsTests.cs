using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The content that the log requires an agent to keep, and eviction from a store with a budget.</summary>
public sealed class ContentNeedsTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_producer_keeps_an_output_until_the_campaign_ends_and_other_holders_keep_it_if_the_producer_fails()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta", "gamma");
        using Execution.TempFolder gates = new();
        string gate = gates.Below("open");
        ActivitySpec use = Orders
            .Sh("use", $"while [ ! -e {gate} ]; do sleep 0.05; done; cat x > y", "y")
            .Reads("activity://make");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo made > x", "x") with { Placement = new("alpha") },
            use with { Placement = new("beta") });
        Digest made = Digest.Of("made\n"u8);
        await swarm["gamma"].SubmitAsync(graph);
        await Until.HoldsAsync(() => swarm["beta"].Holds(made), s_timeout, "beta has fetched what alpha made");
        ulong read = await swarm["beta"].QueryAsync(core => core.Queries.AppliedSequence);
        await Until.HoldsAsync(
            async () => await swarm["alpha"].QueryAsync(core => core.Queries.AppliedSequence) >= read,
            s_timeout,
            "alpha has read as far as beta");

        Assert.Equal(made, Assert.Single(await NeedsOf(swarm["alpha"])));
        Assert.Empty(await NeedsOf(swarm["beta"]));

        await swarm.CrashAsync("alpha");
        await swarm.WaitForViewAsync();
        Assert.Equal(made, Assert.Single(await NeedsOf(swarm["beta"])));

        File.WriteAllText(gate, "");
        Assert.Equal(ActivityState.Completed, (await swarm["beta"].WaitForEndAsync(graph.Id)).State);
        Assert.Empty(await NeedsOf(swarm["beta"]));
    }

    [RequiresTool("nats-server")]
    public async Task A_final_output_is_kept_when_a_spent_intermediate_has_the_same_content()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo same > x; echo other > z", "x", "z") with { IsIntermediate = true },
            Orders.Sh("pass", "cat x > y", "y").Reads("activity://make"));
        Assert.Equal(ActivityState.Completed, (await swarm["alpha"].RunAsync(graph)).State);

        (int files, _, bool isMoreLeft) = await swarm["alpha"].Store.RemoveSpentAsync(TimeSpan.MaxValue, default);

        Assert.Equal((1, false), (files, isMoreLeft));
        Assert.True(swarm["alpha"].Holds(Digest.Of("same\n"u8)));
        Assert.False(swarm["alpha"].Holds(Digest.Of("other\n"u8)));
    }

    [RequiresTool("nats-server")]
    public async Task A_file_uploaded_again_is_kept_although_an_ended_campaign_bundled_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        Digest carried = await alpha.Store.ImportAsync([1, 2, 3], CancellationToken.None);
        CarriedFile large = new("big.bin", ContentNeeds.MaxInBrokerBytes + 1, carried, false);
        CampaignGraph graph = Orders.Graph([large], Orders.Sh("look", "true").Reads("big.bin"));
        Assert.Equal(ActivityState.Completed, (await alpha.RunAsync(graph)).State);

        alpha.Store.MarkUpload(carried);
        await alpha.Store.RemoveSpentAsync(TimeSpan.MaxValue, default);

        Assert.Equal([carried], new UploadMarks(alpha.Store.Folders, TimeProvider.System).Read().Keys);
    }

    [RequiresTool("nats-server")]
    public async Task Successive_campaigns_run_through_a_store_that_holds_only_a_few()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        LiveAgent alpha = await swarm.AddAsync("alpha", fabric => fabric with { ContentMaxBytes = 4 << 20 });

        for (int i = 0; i < 10; i++)
        {
            CampaignGraph graph = Orders.Graph([], Orders.Sh("make", "head -c 1048576 /dev/urandom > x", "x"));
            Assert.Equal(ActivityState.Completed, (await alpha.RunAsync(graph)).State);
            Assert.True(File.Exists(
                Path.Combine(alpha.Options.Fabric.Root, "campaigns", graph.Id.Text, "make", "x")));
        }

        Assert.InRange(alpha.Store.Usage.Bytes, 1, 4 << 20);
        Assert.Equal(
            10,
            new DirectoryInfo(Path.Combine(alpha.Options.Fabric.Root, "campaigns"))
                .EnumerateFiles("x", SearchOption.AllDirectories).Count(file => file.Length == 1 << 20));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_campaign_that_needs_more_than_the_store_may_keep_fails_naming_the_remedy()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        LiveAgent alpha = await swarm.AddAsync("alpha", fabric => fabric with { ContentMaxBytes = 4 << 20 });
        CampaignGraph graph = Orders.Graph(
            [],
            [
                .. Enumerable.Range(0, 6).Select(i => Orders.Sh($"make{i}", "head -c 1048576 /dev/urandom > x", "x")
                    with { After = i == 0 ? [] : [$"make{i - 1}"], WaitLimit = TimeSpan.Zero }),
            ]);

        CampaignQueries ended = await alpha.RunAsync(graph);

        Assert.Equal(ActivityState.Failed, ended.State);
        Assert.Equal(4, ended.RootCause);
        Assert.Contains("fabric.contentMaxBytes", ended.RootCauseMessage, StringComparison.Ordinal);
    }

    private static async Task<IEnumerable<Digest>> NeedsOf(LiveAgent agent)
    {
        LedgerContentNeeds ledger =
            new(agent.Name, agent.Get<ICoreReader>(), TimeProvider.System) { RecentlyArchived = () => [] };
        ContentNeeds? needed = await ledger.GetAsync(CancellationToken.None);
        Assert.NotNull(needed);
        return needed.Manifests.SelectMany(manifest => manifest.Files!).Select(file => file.Digest);
    }
}
