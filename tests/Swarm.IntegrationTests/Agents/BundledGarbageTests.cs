using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Data;
using Swarm.Agent.EventLog;
using Swarm.Agent.Hosting;
using Swarm.Core.Authorisation;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The bundled files in the broker: when they are sent, and when they are removed.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class BundledGarbageTests
{
    private static readonly byte[] s_reads = [.. Enumerable.Range(0, 300_000).Select(i => (byte)(i % 251))];
    private static readonly Digest s_digest = Digest.Of(s_reads);
    private static readonly PoolOptions s_purgeable = new() { Retention = TimeSpan.FromDays(365) };

    [RequiresTool("nats-server")]
    public async Task A_file_leaves_the_broker_when_no_campaign_or_submission_needs_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha", "beta");
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        JetStreamEventLog log = alpha.Get<JetStreamEventLog>();
        long empty = await SizeOfAsync(log);
        Assert.False(await OfferAsync(beta, "first"));
        await PutAsync(beta, new V1.PutChunk { Content = ByteString.CopyFrom(s_reads), Campaign = "first" });
        await beta.RunAsync(Bundling("first"));

        // The second campaign is still being dispatched, through an agent that did not receive the file.
        Assert.True(await OfferAsync(alpha, "second"));
        Assert.InRange(await SizeOfAsync(log) - empty, s_reads.Length, 1.2 * s_reads.Length);
        await DeleteAsync(beta, "first");
        Assert.True(await HasAsync(log));

        await alpha.RunAsync(Bundling("second"));
        await alpha.RunAsync(Bundling("third"));
        await DeleteAsync(beta, "second");
        Assert.True(await HasAsync(log));

        await alpha.Client.DeleteCampaignAsync(new() { Campaign = "third" });
        V1.CollectGarbageReply dry = await alpha.Client.CollectGarbageAsync(new() { DryRun = true });
        Assert.True(await HasAsync(log));
        Assert.Equal(dry, await alpha.Client.CollectGarbageAsync(new()));
        Assert.True(await log.AllowsPurgeAsync(CancellationToken.None));
        Assert.False(await HasAsync(log));
        Assert.Null(alpha.Store.SizeOf(s_digest));
        Assert.Equal(2 * s_reads.Length, dry.Agents.Single(agent => agent.Name == "alpha").Bytes);
        Assert.InRange(await SizeOfAsync(log) - empty, 0, 0.2 * s_reads.Length);
        Assert.Empty(await log.Leases.ListAsync(CancellationToken.None));
        Assert.False(await OfferAsync(beta, "fourth"));
    }

    [RequiresTool("nats-server")]
    public async Task An_upload_whose_campaign_never_came_is_freed_after_a_day()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha");
        LiveAgent alpha = swarm["alpha"];
        await PutAsync(alpha, new V1.PutChunk { Content = ByteString.CopyFrom(s_reads), Campaign = "never" });
        ShiftedTime time = new();
        await using JetStreamEventLog log = new(
            alpha.Options.Pool, alpha.Get<EventLogService>().Location, NullLoggerFactory.Instance, time);
        await log.StartAsync(founding: false, default);
        GarbageCollector collector = alpha.Create<GarbageCollector>(alpha.Create<BrokerGarbage>(log), time);

        foreach ((int hours, bool isKept) in new[] { (23, true), (25, false) })
        {
            time.By = TimeSpan.FromHours(hours);
            await collector.CollectAsync(new CampaignOwner("ann", [CampaignOwner.Operators]), isDryRun: false, default);
            Assert.Equal((isKept, isKept), (await HasAsync(log), alpha.Store.SizeOf(s_digest) is not null));
        }

        Assert.Empty(await log.Leases.ListAsync(default));
    }

    [RequiresTool("nats-server")]
    public async Task The_retention_frees_everything_but_pinned_campaigns_and_named_destinations()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha", "beta");
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        await PutAsync(beta, new V1.PutChunk { Content = ByteString.CopyFrom(s_reads), Campaign = "reader" });
        await beta.RunAsync(Bundling("reader"));
        await beta.RunAsync(Writing("pinned", "out"));
        await beta.RunAsync(Writing("old", "out"));
        await swarm.SnapshotAsync();
        await beta.RunAsync(Writing("named", "beta://results/out", "../../out/out"));
        await beta.Client.PinCampaignAsync(new() { Campaign = "pinned", Pinned = true });

        await beta.Client.RetentionAsync(new() { Limits = new() { MaxAgeMicros = 1 } });

        await Until.HoldsAsync(
            async () => !beta.Holds(Digest.Of("old\n"u8)) && !beta.Holds(s_digest)
                && !await HasAsync(alpha.Get<JetStreamEventLog>()),
            TimeSpan.FromSeconds(30),
            "the content is freed");
        Assert.Equal("pinned", (await beta.Client.ListCampaignsAsync(new())).Campaigns.Single().Id);
        Assert.True(beta.Holds(Digest.Of("pinned\n"u8)));
        Assert.Equal("named\n", beta.Read("results/out"));
        Assert.Empty(Directory.GetDirectories(beta.Options.Fabric.Root, "old", SearchOption.AllDirectories));

        static CampaignGraph Writing(string id, string output, string path = "out") => ArchiveScenario.Graph(
            id, Orders.Sh("write", $"echo {id} > {path}", output) with { Placement = new("beta") });
    }

    [RequiresTool("nats-server")]
    public async Task The_content_of_a_deleted_campaign_is_freed_although_listing_it_failed_once()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(ArchiveScenario.Graph("old", Orders.Sh("a", "echo old > out", "out")));
        await Until.HoldsAsync(() => !alpha.Store.Folders.Workspaces.Any(), TimeSpan.FromSeconds(30), "it has ended");
        File.WriteAllText(alpha.Store.Folders.Deleted, "not a folder");
        await alpha.Client.DeleteCampaignAsync(new() { Campaign = "old" });
        await alpha.Get<DeletedCampaigns>().WhenRemovedAsync(default);
        File.Delete(alpha.Store.Folders.Deleted);

        await alpha.Get<GarbageCollector>().CollectUnattendedAsync(default);

        Assert.False(alpha.Holds(Digest.Of("old\n"u8)));
    }

    [RequiresTool("nats-server")]
    public Task An_agent_that_was_off_frees_the_content_of_a_deleted_campaign() => MissDeletionAsync(isOff: true);

    [RequiresTool("nats-server")]
    public Task An_agent_that_restarts_before_listing_the_content_frees_it() => MissDeletionAsync(isOff: false);

    [RequiresTool("nats-server")]
    public async Task Content_is_freed_although_its_campaign_has_left_the_archive()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        Digest output = await alpha.Store.ImportAsync(s_reads, default);

        alpha.Get<DeletedCampaigns>().OnDeleted(new(new(CampaignId.Parse("trimmed"), "", "ann", default, 1, 1), null));
        await alpha.Get<DeletedCampaigns>().WhenRemovedAsync(default);
        await alpha.Get<GarbageCollector>().CollectUnattendedAsync(default);

        Assert.False(alpha.Holds(output));
    }

    [RequiresTool("nats-server")]
    public async Task A_failed_collection_is_repeated_at_the_next_sweep()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        Digest garbage = await alpha.Store.ImportAsync(s_reads, default);
        string list = Path.Combine(Directory.CreateDirectory(alpha.Store.Folders.Deleted).FullName, "old");
        File.WriteAllLines(list, ["ann", $"{garbage}"]);
        ShiftedTime time = new();
        Housekeeper keeper = alpha.Create<Housekeeper>(time);
        time.By = TimeSpan.FromDays(1);
        File.CreateSymbolicLink($"{list}-unreadable", "missing");
        await Assert.ThrowsAnyAsync<IOException>(() => keeper.SweepAsync(default));
        File.Delete($"{list}-unreadable");

        await keeper.SweepAsync(default);

        Assert.False(alpha.Holds(garbage));
    }

    [RequiresTool("nats-server")]
    public async Task A_suspended_retention_deletes_nothing()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.Client.RetentionAsync(new() { Limits = new() { MaxAgeMicros = 1 } });
        JetStreamEventLog log = alpha.Get<JetStreamEventLog>();
        Agent.Replication.JetStreamAdmin admin = new(log.Connection);
        var config = (await admin.InfoAsync(log.Subjects.BlobStream, default))!["config"]!;
        config["description"] = "Restored";
        await admin.UpdateAsync(config, default);
        await alpha.RunAsync(ArchiveScenario.Graph("old", Orders.Sh("a", "true")));
        Housekeeper keeper = alpha.Create<Housekeeper>(new ShiftedTime { By = TimeSpan.FromSeconds(1) });

        await keeper.SweepAsync(default);
        Assert.Single((await alpha.Client.ListCampaignsAsync(new())).Campaigns);

        await alpha.Client.RetentionAsync(new() { Limits = new() { MaxAgeMicros = 1 } });
        await keeper.SweepAsync(default);
        Assert.Empty((await alpha.Client.ListCampaignsAsync(new())).Campaigns);
    }

    [RequiresTool("nats-server")]
    public async Task The_content_of_a_deleted_campaign_can_be_listed_after_the_next_snapshot()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = ArchiveScenario.Graph("old", Orders.Sh("a", "true"));
        await alpha.RunAsync(graph);
        await swarm.SnapshotAsync();
        var header = await alpha.Get<Agent.Runtime.ICoreReader>()
            .QueryAsync((core, _) => core.Queries.HeaderOf(graph.Id)!, default);

        var read = alpha.Get<Agent.Snapshots.CampaignArchive>().ReaderOf(header);
        await alpha.Client.DeleteCampaignAsync(new() { Campaign = "old" });
        await swarm.SnapshotAsync();

        Assert.Equal(graph.Id, (await read(default)).Graph.Id);
    }

    [RequiresTool("nats-server")]
    public async Task After_a_trim_no_part_of_the_archive_has_a_deleted_campaign()
    {
        await using LiveSwarm swarm =
            await LiveSwarm.StartAsync(new PoolOptions { Retention = TimeSpan.Zero }, "alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        JetStreamEventLog log = alpha.Get<JetStreamEventLog>();
        await alpha.RunAsync(ArchiveScenario.Graph("old", Orders.Sh("a", ": MARKER")));
        await alpha.RunAsync(ArchiveScenario.Graph("kept", Orders.Sh("a", "true")));
        await swarm.SnapshotAsync();
        Assert.True(await HasMarkerAsync());

        await DeleteAsync(alpha, "old");
        ulong without = await swarm.SnapshotAsync();
        await swarm.SnapshotAsync();
        await Until.HoldsAsync(
            () => swarm.Agents.SelectMany(agent => agent.Logged(3306)).Any(line => line.EndsWith($" {without}")),
            ArchiveScenario.Limit,
            "the log is trimmed");

        Assert.False(await HasMarkerAsync());
        LiveAgent gamma = await swarm.AddAsync("gamma");
        Assert.Equal(ActivityState.Completed, await gamma.StateOfAsync("kept"));
        await DeleteAsync(gamma, "kept");
        await swarm.SnapshotAsync();

        async Task<bool> HasMarkerAsync()
        {
            List<byte[]?> parts = [];
            foreach (string subject in await log.StateBlobs.FindSupersededAsync(
                ulong.MaxValue, new HashSet<Digest>(), default))
            {
                Assert.True(Digest.TryParse(subject.Split('.')[^4], out Digest digest));
                parts.Add(await log.StateBlobs.GetAsync(digest, default));
            }

            return parts.Exists(part => part.AsSpan().IndexOf("MARKER"u8) >= 0);
        }
    }

    [RequiresTool("nats-server")]
    public async Task An_upload_that_is_too_large_for_the_broker_leaves_both_of_its_holders()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha", "beta");
        using Sdk.SwarmClient client = Sdk.SwarmClient.Connect(swarm["alpha"].Options.Socket);
        using MemoryStream content = new(new byte[65 << 20]);
        Digest large = (await client.PutAsync(content)).Digest;
        Assert.All(swarm.Agents, agent => Assert.True(agent.Holds(large)));

        await swarm["beta"].Client.CollectGarbageAsync(new() { Upload = large.ToString() });

        Assert.All(swarm.Agents, agent => Assert.False(agent.Holds(large)));
    }

    [RequiresTool("nats-server")]
    public async Task Without_a_retention_only_empty_folders_and_unused_bundled_files_go()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha");
        LiveAgent alpha = swarm["alpha"];
        await PutAsync(alpha, new V1.PutChunk { Content = ByteString.CopyFrom("lost"u8), Campaign = "never" });
        await PutAsync(alpha, new V1.PutChunk { Content = ByteString.CopyFrom(s_reads) });
        await alpha.RunAsync(Bundling("reader"));
        await alpha.RunAsync(ArchiveScenario.Graph("silent", Orders.Sh("a", "true")));
        await alpha.RunAsync(ArchiveScenario.Graph("loud", Orders.Sh("a", "echo log")));
        await alpha.Client.DeleteCampaignAsync(new() { Campaign = "reader" });
        ShiftedTime time = new();
        await using JetStreamEventLog log = new(
            alpha.Options.Pool, alpha.Get<EventLogService>().Location, NullLoggerFactory.Instance, time);
        await log.StartAsync(founding: false, default);
        Housekeeper keeper =
            alpha.Create<Housekeeper>(alpha.Create<GarbageCollector>(alpha.Create<BrokerGarbage>(log), time), time);
        await Until.HoldsAsync(() => !alpha.Store.Folders.Workspaces.Any(), TimeSpan.FromSeconds(30), "all have ended");
        Assert.False(Directory.Exists(alpha.Store.Folders.Logs(CampaignId.Parse("silent"))));

        time.By = TimeSpan.FromDays(400);
        await keeper.SweepAsync(default);

        Assert.Equal((false, true), (alpha.Holds(Digest.Of("lost"u8)), await HasAsync(log)));
        Assert.Empty(Directory.GetDirectories(alpha.Store.Folders.Runs));
        Assert.Equal(["loud"], Directory.GetDirectories(alpha.Store.Folders.AllLogs).Select(Path.GetFileName));
        Assert.Equal(2, (await alpha.Client.ListCampaignsAsync(new())).Campaigns.Count);
    }

    [RequiresTool("nats-server")]
    public async Task The_SDK_does_not_send_a_file_that_the_swarm_has()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using Sdk.SwarmClient client = Sdk.SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string path = Path.Combine(swarm["alpha"].Options.State, "reads");
        await File.WriteAllBytesAsync(path, s_reads);
        await client.SubmitAsync(Frozen("first"), CancellationToken.None);

        // Sending it would now fail.
        File.Delete(path);
        await client.SubmitAsync(Frozen("second"), CancellationToken.None);

        Assert.Equal(ActivityState.Completed, (await swarm["alpha"].WaitForEndAsync(CampaignId.Parse("second"))).State);

        Sdk.Authoring.FrozenCampaign Frozen(string id)
        {
            CampaignGraph graph = Bundling(id);
            return new(graph, CampaignCodec.Encode(graph), [new(path, graph.Files[0])]);
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_blob_that_is_wanted_while_it_is_being_removed_stays()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha");
        JetStreamEventLog log = swarm["alpha"].Get<JetStreamEventLog>();
        await PutAsync(swarm["alpha"], new V1.PutChunk { Content = ByteString.CopyFrom(s_reads) });
        Agent.Replication.JetStreamAdmin admin = new(log.Connection);

        (long files, _) = await log.Blobs.RemoveAsync(
            [s_digest],
            subject => admin.PurgeSubjectAsync(log.Subjects.BlobStream, subject, CancellationToken.None),
            async hidden => await HasAsync(log) ? [] : [.. hidden],
            CancellationToken.None);

        Assert.Equal((0, true), (files, await HasAsync(log)));
    }

    private static async Task MissDeletionAsync(bool isOff)
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "beta", "alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(Writing("kept", "echo shared > a", "a"));
        await alpha.RunAsync(Writing("old", "echo shared > a; echo old > b; truncate -s 65M c", "a", "b", "c"));
        await Until.HoldsAsync(() => !alpha.Store.Folders.Workspaces.Any(), TimeSpan.FromSeconds(30), "both ended");

        // Only the reference protects the kept output, and these uploads have no lease.
        Directory.Delete(alpha.Store.Folders.Campaign(CampaignId.Parse("kept")), recursive: true);
        Digest upload = await alpha.Store.ImportAsync(new byte[66 << 20], default);
        using MemoryStream small = new(s_reads);
        await alpha.Get<JetStreamEventLog>().PutAsync(await alpha.Store.ImportAsync(s_reads, default), small, default);
        string lists = alpha.Store.Folders.Deleted;
        File.WriteAllText(lists, "not a folder");
        if (!isOff)
        {
            await alpha.Client.DeleteCampaignAsync(new() { Campaign = "old" });
            await alpha.Get<DeletedCampaigns>().WhenRemovedAsync(default);
        }

        await alpha.StopAsync();
        await swarm.CrashAsync("alpha");
        await swarm.WaitForViewAsync();
        if (isOff)
        {
            await swarm["beta"].Client.DeleteCampaignAsync(new() { Campaign = "old" });
        }

        await swarm.SnapshotAsync();
        File.Delete(lists);
        alpha = await swarm.AddAsync("alpha");
        await alpha.Get<GarbageCollector>().CollectUnattendedAsync(default);

        Digest[] digests = [Digest.Of("old\n"u8), Digest.Of(new byte[65 << 20]), Digest.Of("shared\n"u8), upload];
        Assert.Equal([false, false, true, true], digests.Select(alpha.Holds));
        Assert.True(await HasAsync(alpha.Get<JetStreamEventLog>()));
        Assert.Empty(Directory.GetFiles(alpha.Store.Folders.Unlisted));

        static CampaignGraph Writing(string id, string script, params string[] outputs) =>
            ArchiveScenario.Graph(id, Orders.Sh("write", script, outputs) with { Placement = new("alpha") });
    }

    private static CampaignGraph Bundling(string id) => CampaignGraph.Create(
        CampaignId.Parse(id),
        id,
        [new ActivitySpec { Name = "read", Plugin = "noop", Inputs = [ActivityInput.Of(DataRef.Parse("reads"))] }],
        [new CarriedFile("reads", s_reads.Length, s_digest, false)]);

    private static async Task DeleteAsync(LiveAgent agent, string campaign)
    {
        await agent.Client.DeleteCampaignAsync(new() { Campaign = campaign });
        Assert.All((await agent.Client.CollectGarbageAsync(new())).Agents, one => Assert.Equal("", one.Problem));
    }

    private static async Task<bool> OfferAsync(LiveAgent agent, string campaign) =>
        (await PutAsync(agent, new V1.PutChunk { KnownDigest = ModelCodec.Encode(s_digest), Campaign = campaign }))
            .Digest is not null;

    private static async Task<V1.PutReply> PutAsync(LiveAgent agent, V1.PutChunk chunk)
    {
        using AsyncClientStreamingCall<V1.PutChunk, V1.PutReply> call = agent.Client.Put();
        await call.RequestStream.WriteAsync(chunk);
        await call.RequestStream.CompleteAsync();
        return await call.ResponseAsync;
    }

    private static async Task<long> SizeOfAsync(JetStreamEventLog log) =>
        (await log.DescribeAsync(CancellationToken.None))!.SizeBytes;

    private static async Task<bool> HasAsync(JetStreamEventLog log)
    {
        await using Stream? content = await log.OpenAsync(s_digest, CancellationToken.None);
        return content is not null;
    }
}
