using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.Platform;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Agents.ArchiveScenario;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>
/// Snapshots of the replicated state on full agents: starting from one, refusing one, and trimming the log.
/// </summary>
[Trait("Run", "CI")]
public sealed class SnapshotTests : IDisposable
{
    private static readonly PoolOptions s_purgeable = new() { Retention = TimeSpan.FromDays(365) };

    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => CancellationToken.None;

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server")]
    public async Task A_campaign_goes_on_through_a_restart_and_a_join_from_a_snapshot()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        string gate = _folder.Below("gate");
        CampaignGraph graph = Graph(
            "running",
            Step("wait", $"touch {gate}.seen; until [ -e {gate} ]; do sleep 0.05; done; echo 1 > out"),
            Step("next", "cat in > out") with
            {
                Inputs = [new(DataRef.Parse("activity://wait/out"), "in")],
                Placement = new("beta"),
            });
        await swarm["alpha"].SubmitAsync(graph);
        await Until.HoldsAsync(() => File.Exists($"{gate}.seen"), Limit, "the first activity runs");
        await swarm.SnapshotAsync();

        await swarm.CrashAsync("beta");
        LiveAgent beta = await swarm.AddAsync("beta");
        LiveAgent gamma = await swarm.AddAsync("gamma");
        File.WriteAllText(gate, "open");

        Assert.Equal(ActivityState.Completed, (await beta.WaitForEndAsync(graph.Id)).State);
        Assert.Equal("1\n", beta.Read("campaigns/running/next/out"));
        Assert.All([beta, gamma], agent => Assert.Single(agent.Logged(SnapshotLoaded)));
        await swarm.SnapshotAsync();
    }

    [RequiresTool("nats-server")]
    public async Task Agents_take_a_snapshot_by_themselves_when_enough_has_happened()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(new PoolOptions { CheckpointEvery = 500 }, "alpha");

        await swarm["alpha"].RunAsync(Graph(
            "many", [.. Enumerable.Range(0, 200).Select(i => new ActivitySpec { Name = $"n{i}", Plugin = "noop" })]));

        await Until.HoldsAsync(
            async () => (await swarm["alpha"].InMemoryAsync()).Length == 0, Limit, "the campaign is archived");
        Assert.Equal(ActivityState.Completed, await swarm["alpha"].StateOfAsync("many"));
    }

    [RequiresTool("nats-server")]
    public async Task A_damaged_snapshot_is_refused_and_an_older_one_is_used()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha");
        JetStreamEventLog log = swarm["alpha"].Get<JetStreamEventLog>();
        ulong older = await swarm.SnapshotAsync();
        await swarm["alpha"].RunAsync(Graph("between", Step("a", "echo 1 > out")));
        ulong newer = await swarm.SnapshotAsync();
        Digest digest = swarm["alpha"].Get<StableSnapshots>().All[^1].Digest;
        string[] uploads = await log.StateBlobs.FindSupersededAsync(newer + 1, new HashSet<Digest>(), Ct);
        await new JetStreamAdmin(log.Connection).PurgeSubjectAsync(
            log.Subjects.BlobStream, uploads.Single(subject => subject.Contains($"{digest}")), Ct);
        await log.StateBlobs.PutAsync(digest, StateBlobStore.Compress("something else"u8), newer, Ct);

        LiveAgent beta = await swarm.AddAsync("beta");

        Assert.Contains($"entry {newer} is refused: it is missing or damaged", beta.Logged(SnapshotRefused).Single());
        Assert.EndsWith($"entry {older}", beta.Logged(SnapshotLoaded).Single());
        Assert.Equal(ActivityState.Completed, await beta.StateOfAsync("between"));
    }

    [RequiresTool("nats-server")]
    public async Task A_snapshot_that_one_member_made_up_is_refused()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent forger = swarm["alpha"];
        JetStreamEventLog log = forger.Get<JetStreamEventLog>();
        ulong older = await swarm.SnapshotAsync();
        V1.StateCheckpoint root =
            (await forger.Get<SnapshotLoader>().ReadRootAsync(forger.Get<StableSnapshots>().All[^1].Digest, Ct))!;

        // The others ignore a request that names the wrong predecessor, so the forger is the only one to sign there.
        root.Sequence = ((AppendOutcome.Stored)await log.AppendAsync(new LogEntry.SnapshotRequested(1), Ct)).Sequence;
        root.BrokerMicros = (await forger.Get<SnapshotLoader>().FindRequestAsync(root.Sequence, Ct))!.Value;
        StateBlob blob = StateBlob.Of(Google.Protobuf.MessageExtensions.ToByteArray(root));
        await log.StateBlobs.PutAsync(blob.Digest, blob.Compressed, root.Sequence, Ct);
        LogEntry signed = forger.Get<SnapshotSignatures>().Sign(root.Sequence, blob.Digest);
        await log.AppendAsync(signed, Ct);
        await swarm["beta"].Get<JetStreamEventLog>().AppendAsync(signed, Ct);
        forger.Get<StableSnapshots>().Add(new(root.Sequence, root.BrokerMicros, blob.Digest));

        LiveAgent gamma = await swarm.AddAsync("gamma");

        Assert.Contains("the certificate belongs to agent alpha", gamma.Logged(3303).Single());
        Assert.Contains("fewer than a quorum of its 2 signers", gamma.Logged(SnapshotRefused).Single());
        Assert.EndsWith($"entry {older}", gamma.Logged(SnapshotLoaded).Single());
    }

    [RequiresTool("nats-server")]
    public async Task A_signature_from_another_authority_does_not_count()
    {
        await using LiveSwarm ours = await LiveSwarm.StartAsync("alpha");
        await using LiveSwarm theirs = await LiveSwarm.StartAsync("alpha");
        SnapshotSignatures verifier = ours["alpha"].Get<SnapshotSignatures>();
        long now = (long)(TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        string? Verify(LogEntry.SnapshotSigned signed) =>
            verifier.GetRefusalReason(new(9, AgentId.Parse("alpha"), now, signed), signed);

        Assert.Null(Verify(verifier.Sign(5, default)));
        Assert.Contains("is invalid", Verify(verifier.Sign(5, default) with { Snapshot = 6 }));
        Assert.Contains(
            "not issued by this swarm's authority",
            Verify(theirs["alpha"].Get<SnapshotSignatures>().Sign(5, default)));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task After_a_trim_an_agent_that_was_away_catches_up_from_a_snapshot()
    {
        await using LiveSwarm swarm =
            await LiveSwarm.StartAsync(new PoolOptions { Retention = TimeSpan.Zero }, "alpha", "beta", "gamma");
        LiveAgent alpha = swarm["alpha"];
        await alpha.RunAsync(Graph("early", Step("a", "echo 1 > out")));
        await swarm.SnapshotAsync();
        Digest superseded = alpha.Get<StableSnapshots>().All[^1].Digest;
        await swarm.CrashAsync("gamma");
        await alpha.RunAsync(Graph("late", Step("a", "echo 2 > out")));
        ulong first = await swarm.SnapshotAsync();
        await swarm.SnapshotAsync();

        await Until.HoldsAsync(
            () => alpha.Logged(3306).Concat(swarm["beta"].Logged(3306)).Any(line => line.EndsWith($" {first}")),
            Limit,
            "the log is trimmed");
        Assert.Equal((long)first, (await alpha.Client.PoolStatusAsync(new())).FirstSequence);
        Assert.Null(await alpha.Get<JetStreamEventLog>().StateBlobs.GetAsync(superseded, Ct));

        // With nobody to ask and its own snapshot gone, it starts where the log does.
        await swarm.CrashAsync("alpha");
        await swarm.CrashAsync("beta");

        // If the others have removed it meanwhile, it cannot become a member without them.
        LiveAgent gamma = await swarm.StartAgentAsync("gamma");
        await Until.HoldsAsync(
            () => gamma.QueryAsync(core => core.Queries.Headers.Count() == 2), Limit, "it has loaded both campaigns");
        Assert.EndsWith($"entry {first}", gamma.Logged(SnapshotLoaded).Single());
        Assert.Equal(ActivityState.Completed, await gamma.StateOfAsync("early"));
        Assert.Equal(ActivityState.Completed, await gamma.StateOfAsync("late"));
    }

    [RequiresTool("nats-server")]
    public async Task A_reader_that_a_trim_overtakes_says_to_restart()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync(s_purgeable, "alpha");
        JetStreamEventLog log = swarm["alpha"].Get<JetStreamEventLog>();
        await swarm["alpha"].RunAsync(Graph("early", Step("a", "echo 1 > out")));
        await new JetStreamAdmin(log.Connection).PurgeBelowAsync(
            log.Subjects.Stream, await swarm.SnapshotAsync(), Ct);

        SwarmException failure =
            await Assert.ThrowsAsync<SwarmException>(async () => await log.ReadAsync(1, Ct).FirstAsync());

        Assert.Equal(ErrorCode.NotReady, failure.Code);
        Assert.Contains("it continues from a snapshot", failure.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task The_parts_of_a_campaign_count_only_after_the_last_snapshot()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        JetStreamEventLog log = swarm["alpha"].Get<JetStreamEventLog>();
        CampaignGraph graph = Graph(
            "large", [.. Enumerable.Range(0, 20).Select(i => Step($"s{i}", $"touch out # {new string('x', 40_000)}"))]);
        ReadOnlyMemory<byte> bytes = Protocol.CampaignCodec.Encode(graph);
        ulong part = await log.Connection.PublishAsync(
            log.Subjects.OfPart(swarm["alpha"].Name), LogEntryCodec.EncodePart(bytes), null, Limit, Ct);
        await swarm.SnapshotAsync();
        await log.Connection.PublishAsync(
            log.Subjects.OfSubmission(swarm["alpha"].Name),
            LogEntryCodec.EncodeInParts(new(Digest.Of(bytes.Span), bytes.Length, [part], CampaignOwner.Anonymous)),
            null, Limit, Ct);

        Assert.False((await swarm["alpha"].SubmitAsync(graph)).AlreadyKnown);
        Assert.Equal(1, log.Malformed);
    }

    [RequiresTool("nats-server")]
    public async Task A_result_that_was_accepted_before_the_snapshot_is_still_published()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph graph = Graph("done", Step("a", "echo 1 > out"));
        await alpha.RunAsync(graph);
        await swarm.SnapshotAsync();
        AgentFolders folders = alpha.Get<AgentFolders>();
        await swarm.CrashAsync("alpha");

        // As a crash between the acceptance and the publication leaves it.
        string workspace = folders.Run(new ActivityId(graph.Id, 0), Attempt.First);
        Directory.Delete(folders.Campaign(graph.Id), recursive: true);
        Directory.CreateDirectory(workspace);
        PublishItem.Write(workspace, [new("campaigns/done/a/out", "", Digest.Of("1\n"u8).ToString(), false)]);
        alpha = await swarm.AddAsync("alpha");

        await Until.HoldsAsync(() => alpha.Read("campaigns/done/a/out") == "1\n", Limit, "the output is published");
        Assert.Single(alpha.Logged(SnapshotLoaded));
    }
}
