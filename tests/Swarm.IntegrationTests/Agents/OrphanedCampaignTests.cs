using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Copies;
using Swarm.Core.Authorisation;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Agents.ArchiveScenario;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The files of campaigns that the log has lost.</summary>
public sealed class OrphanedCampaignTests
{
    [RequiresTool("nats-server")]
    public async Task They_are_reported_kept_apart_from_a_new_run_and_freed_only_after_their_outputs()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("beta", "alpha");
        await swarm["alpha"].RunAsync(Graph("kept", Orders.Sh("say", "echo log") with { Placement = new("alpha") }));
        var folders = swarm["alpha"].Store.Folders;
        (CampaignId lost, CampaignId reused) = (CampaignId.Parse("lost"), CampaignId.Parse("reused"));
        foreach (string folder in
            new[] { lost, reused }.SelectMany(id => new[] { folders.Campaign(id), folders.Logs(id) }))
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(folder).FullName, "old"), "old");
        }

        await swarm.CrashAsync("alpha");
        LiveAgent alpha = await swarm.AddAsync("alpha");
        await Until.HoldsAsync(
            async () => (await swarm["beta"].Client.SwarmHealthAsync(new())).Findings
                .Any(one => one.IsNote && one.What.EndsWith("campaigns/lost and 1 more", StringComparison.Ordinal)),
            Limit,
            "the status names them");

        await alpha.RunAsync(Graph("reused", Step("make", "echo new | tee out")));
        Assert.Equal(["make"], Directory.GetFileSystemEntries(folders.Campaign(reused)).Select(Path.GetFileName));
        Assert.Equal(2, Directory.GetFiles(folders.Orphaned, "old", SearchOption.AllDirectories).Length);

        Assert.Equal(["kept", "lost", "reused"], await CollectAsync());
        Directory.Delete(folders.Campaign(lost), recursive: true);
        Assert.Equal(["kept", "reused"], await CollectAsync());

        async Task<IEnumerable<string?>> CollectAsync()
        {
            await alpha.Get<GarbageCollector>().CollectAsync(CampaignOwner.Local, isDryRun: false, default);
            return Directory.GetDirectories(folders.AllLogs).Select(Path.GetFileName).Order();
        }
    }

    [RequiresTool("nats-server")]
    public async Task They_are_moved_aside_if_their_id_was_taken_while_the_agent_used_the_old_log()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("beta", "alpha");
        await swarm["alpha"].RunAsync(Graph("kept", Step("make", "echo 1 > out") with { Placement = new("alpha") }));
        var folders = swarm["alpha"].Store.Folders;
        string both = folders.Campaign(CampaignId.Parse("both"));
        File.WriteAllText($"{Directory.CreateDirectory($"{both}/make").FullName}/out", "old");
        ReceiptFile receipts = swarm["alpha"].Get<ReceiptFile>();
        receipts.Add(Assert.Single(receipts.Accepted) with { Id = "both", Sequence = 1000 });
        await swarm["beta"].RunAsync(Graph("both", Step("make", "echo new > out") with { Placement = new("beta") }));

        await swarm.CrashAsync("alpha");
        await swarm.AddAsync("alpha");

        await Until.HoldsAsync(() => !Directory.Exists(both), Limit, "the old files are moved");
        Assert.Equal(
            ["old"], Directory.GetFiles(folders.Orphaned, "out", SearchOption.AllDirectories).Select(File.ReadAllText));

        // The newer campaign does not make up for the lost one, at this start or the next.
        await swarm.CrashAsync("alpha");
        await swarm.AddAsync("alpha");
        Assert.Equal("both", Assert.Single(swarm["alpha"].Get<ReceiptFile>().Lost).Id);
    }

    [RequiresTool("nats-server")]
    public async Task Their_copies_are_kept_but_not_counted()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        string log = Path.Combine(alpha.Store.Folders.Root, "old.log");
        File.WriteAllText(log, "old");
        await alpha.Get<CopySetBuilder>().BuildAsync(
            new(CampaignId.Parse("lost"), default, 2, 0, "ann", null), [], [log], default);

        await alpha.Get<CopyPlacer>().RestoreAsync(default);

        Assert.Single(alpha.Store.Copies.All);
        Assert.Equal("", alpha.Get<ResultCopier>().Shortfall);
    }
}
