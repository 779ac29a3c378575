using System.Text;
using Grpc.Core;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Agents.ArchiveScenario;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Archived campaigns on full agents: reading, retrying, resuming and deleting them.</summary>
public sealed class ArchiveTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Journal => _folder.Below("journal");

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server")]
    public async Task An_agent_that_never_had_a_campaign_in_memory_answers_as_before()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        CampaignGraph graph = Graph(
            "old",
            Step("make", "echo made; echo 1 > out"),
            Step("read", "cat in > out") with { Inputs = [new(DataRef.Parse("activity://make/out"), "in")] },
            Step("fail", "echo broken >&2; exit 3"));
        await swarm["alpha"].RunAsync(graph);
        string[] before = await DescribeAsync(swarm["alpha"]);

        await swarm.SnapshotAsync();
        LiveAgent beta = await swarm.AddAsync("beta");

        Assert.Empty(await swarm["alpha"].InMemoryAsync());
        Assert.Single(beta.Logged(SnapshotLoaded));
        Assert.Equal(before, await DescribeAsync(swarm["alpha"]));
        Assert.Equal(before, await DescribeAsync(beta));
        Assert.True((await beta.SubmitAsync(graph)).AlreadyKnown);
        CampaignHeader header = (await beta.QueryAsync(core => core.Queries.HeaderOf(graph.Id)))!;
        LogEntry.CampaignSubmitted kept =
            (await beta.Get<CampaignArchive>().ReadAsync(header, CancellationToken.None)).Image.Submission;
        Assert.Equal(Protocol.CampaignCodec.Encode(graph).ToArray(), kept.Bytes.ToArray());
        Assert.Null(
            beta.Get<UserAuthenticator>().Check(kept, header.AcceptedMicros, mayRun: false).Owner.VerificationError);
    }

    [RequiresTool("nats-server")]
    public async Task Retry_resume_and_repeatable_activities_use_archived_results()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        string gate = _folder.Below("gate");
        ActivitySpec[] steps =
        [
            Step("good", $"echo good >> {Journal}; echo 1 > out") with { IsRepeatable = true },
            Step("flaky", $"echo flaky >> {Journal}; cp {gate} out"),
        ];
        await swarm["alpha"].RunAsync(Graph("first", steps));
        await swarm.SnapshotAsync();
        LiveAgent beta = await swarm.AddAsync("beta");
        File.WriteAllText(gate, "open");
        File.Delete(Journal);

        Assert.Equal(1, (await beta.Client.RetryCampaignAsync(new() { Campaign = "first" })).Reopened);
        Assert.Equal(ActivityState.Completed, (await beta.WaitForEndAsync(CampaignId.Parse("first"))).State);
        await swarm.SnapshotAsync();
        CampaignQueries resumed = await beta.RunAsync(CampaignGraph.Create(
            CampaignId.Parse("second"), "again", steps, [], new() { ResumeFrom = CampaignId.Parse("first") }));
        await swarm.SnapshotAsync();
        CampaignQueries repeated = await beta.RunAsync(Graph("third", steps[0]));

        Assert.Equal(("", ""), (resumed.Activity(0).RerunReason, repeated.Activity(0).RerunReason));
        Assert.Equal(["flaky"], File.ReadAllLines(Journal));
        Assert.Equal((2, 1), (resumed.Header.Reused, repeated.Header.Reused));
        Assert.Equal(CampaignId.Parse("first"), repeated.OriginOf(0)?.Campaign);
        Assert.Equal(["third"], await beta.InMemoryAsync());
        Assert.Equal(ActivityState.Completed, await beta.StateOfAsync("first"));
    }

    [RequiresTool("nats-server")]
    public async Task Deleting_and_collecting_frees_only_what_no_other_campaign_has()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        CampaignGraph doomed =
            Graph("doomed", Step("own", "echo log; echo own > out"), Step("both", "echo both > out"));
        await alpha.RunAsync(doomed);
        await alpha.RunAsync(Graph("kept", Step("both", "echo both > out")));
        await swarm.SnapshotAsync();

        // Without its published link, only the archive shows that the shared content is still needed.
        Directory.Delete(Path.Combine(alpha.Options.Fabric.Root, "campaigns", "kept"), recursive: true);
        Assert.Equal(
            9, (await beta.Client.DeleteCampaignAsync(new() { Campaign = "doomed", DryRun = true })).OutputBytes);
        Assert.Equal(ActivityState.Completed, await beta.StateOfAsync("doomed"));
        await beta.Client.DeleteCampaignAsync(new() { Campaign = "doomed" });

        Assert.Equal([("alpha", 1, 4, ""), ("beta", 0, 0, "")], await CollectAsync(beta, isDryRun: true));
        Assert.True(alpha.Holds(Digest.Of("own\n"u8)));
        Assert.Equal([("alpha", 1, 4, ""), ("beta", 0, 0, "")], await CollectAsync(beta, isDryRun: false));
        Assert.Equal((false, true), (alpha.Holds(Digest.Of("own\n"u8)), alpha.Holds(Digest.Of("both\n"u8))));
        Assert.Empty(Directory.GetDirectories(alpha.Options.Fabric.Root, "doomed", SearchOption.AllDirectories));
        await swarm.SnapshotAsync();
        LiveAgent gamma = await swarm.AddAsync("gamma");
        Assert.Equal(["kept"], (await gamma.Client.ListCampaignsAsync(new())).Campaigns.Select(one => one.Id));
        Assert.Contains(
            "was deleted", (await Assert.ThrowsAsync<RpcException>(() => gamma.StateOfAsync("doomed"))).Message);
        Assert.Contains(
            "stays taken", (await Assert.ThrowsAsync<RpcException>(() => gamma.SubmitAsync(doomed))).Message);
    }

    [RequiresTool("nats-server")]
    public async Task Collecting_frees_and_counts_the_shared_copies_that_have_no_reader()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(Graph("doomed", Step("a", "echo doomed > out")));
        await alpha.RunAsync(Graph("kept", Step("a", "echo idle > out"), Step("b", "echo read > out")));
        SharedCopies.Copy[] copies = await Task.WhenAll(ShareAsync("doomed"), ShareAsync("idle"), ShareAsync("read"));
        Array.ForEach(copies[..2], alpha.Store.Shared.Release);
        await alpha.Client.DeleteCampaignAsync(new() { Campaign = "doomed" });

        Assert.Equal([("alpha", 3, 7 + 7 + 5, "")], await CollectAsync(alpha, isDryRun: true));
        Assert.Equal([true, true, true], copies.Select(copy => File.Exists(copy.Path)));

        // Only an operator's request takes a copy whose content is still needed.
        await alpha.Get<GarbageCollector>().CollectUnattendedAsync(default);
        Assert.Equal([false, true, true], copies.Select(copy => File.Exists(copy.Path)));
        Assert.Equal([("alpha", 1, 5, "")], await CollectAsync(alpha, isDryRun: false));
        Assert.Equal([false, false, true], copies.Select(copy => File.Exists(copy.Path)));

        async Task<SharedCopies.Copy> ShareAsync(string line)
        {
            Digest digest = Digest.Of(Encoding.UTF8.GetBytes($"{line}\n"));
            return await alpha.Store.Shared.OfBlobAsync(
                alpha.Store.Require(digest, executable: false).Path, digest, FileStat.ReadOnly, default);
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_that_runs_or_is_being_resumed_is_not_deleted()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(Graph("first", Step("a", "echo 1 > out")));
        await alpha.SubmitAsync(
            CampaignGraph.Create(
                CampaignId.Parse("second"), "waits", [Step("b", "true") with { Placement = new("absent") }], [],
                new() { ResumeFrom = CampaignId.Parse("first") }),
            allowUnplaceable: true);

        foreach ((string campaign, string reason) in new[] { ("first", "second resumes it"), ("second", "cancel it") })
        {
            RpcException refusal = await Assert.ThrowsAsync<RpcException>(
                async () => await alpha.Client.DeleteCampaignAsync(new() { Campaign = campaign }));
            Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        }

        await swarm.SnapshotAsync();
        Assert.Equal(["first", "second"], await alpha.InMemoryAsync());
    }

    private static async Task<(string, long, long, string)[]> CollectAsync(LiveAgent agent, bool isDryRun) =>
    [
        .. (await agent.Client.CollectGarbageAsync(new() { DryRun = isDryRun })).Agents
            .Select(one => (one.Name, one.Files, one.Bytes, one.Problem)),
    ];

    // What the commands and the dashboard are built on.
    private static async Task<string[]> DescribeAsync(LiveAgent agent)
    {
        V1.Control.ControlClient client = agent.Client;
        V1.TraceReply trace = await client.ReadTraceAsync(new() { Campaign = "old", FromActivity = 3 });
        V1.ActivityReply failed = await client.ShowActivityAsync(new() { Campaign = "last", Activity = "fail" });
        return
        [
            $"{await client.ListCampaignsAsync(new())}",
            $"{(await client.ShowCampaignAsync(new() { Campaign = "name of old", SkipPublished = -1 }))}",
            $"{await client.ListActivitiesAsync(new() { Campaign = "old" })}",
            $"{(await client.ExplainActivityAsync(new() { Campaign = "old", Activity = "fail" })).Reasons}",
            $"{trace.Summary} {trace.Changes}",
            $"{failed}",
            await JoinAsync(client.WatchCampaign(new() { Campaign = "old" })),
            await JoinAsync(client.ActivityLogs(new() { Campaign = "old", Activity = "make" })),
            await JoinAsync(client.ReadProvenance(new() { Campaign = "old" })),
            await JoinAsync(client.ReadProvenance(new() { Reference = Digest.Of("1\n"u8).ToString() })),
            await JoinAsync(client.Fetch(new() { Reference = "old/read/out" })),
        ];
    }

    private static async Task<string> JoinAsync<T>(AsyncServerStreamingCall<T> call)
    {
        using (call)
        {
            List<T> items = await call.ResponseStream.ReadAllAsync().ToListAsync();
            Assert.NotEmpty(items);
            return string.Join('\n', items);
        }
    }
}
