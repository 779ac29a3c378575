using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;
using ActivityState = Swarm.Model.ActivityState;
using Campaign = Swarm.Sdk.Campaign;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;
using OutputFile = Swarm.Model.OutputFile;

namespace Swarm.UnitTests.Sdk;

/// <summary>Tests the client over a real socket against <see cref="FakeControl"/>.</summary>
public sealed class SwarmClientTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Fact]
    public async Task Dispatch_uploads_the_files_and_then_submits()
    {
        await File.WriteAllTextAsync(Path.Combine(_agent.Folder.FullName, "a.txt"), "hello");
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        campaign.Step("a").Run("cat", "a.txt").Reads("a.txt");
        using SwarmClient client = _agent.Connect();

        CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);

        Assert.Equal("c1", run.Id);
        Assert.True(_agent.Blobs.ContainsKey(Digest.Of("hello"u8)));
        CampaignGraph graph = CampaignCodec.Decode(Assert.Single(_agent.Submitted).Campaign.Memory);
        Assert.Equal("a.txt", Assert.Single(graph.Files).Path);
    }

    [Fact]
    public async Task Dispatch_returns_the_warnings()
    {
        _agent.Warnings.Add("'big.bin' lies on fake only");
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        campaign.Step("a").Run("true");
        using SwarmClient client = _agent.Connect();

        using CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);

        Assert.Equal(["'big.bin' lies on fake only"], run.Warnings);
    }

    [Fact]
    public async Task An_upload_refused_midway_reports_the_reason()
    {
        _agent.MaxPutBytes = 1 << 20;
        _agent.Refusal = ErrorCode.DiskFull;
        _agent.RefusalText = "the disk is full; free some";
        using SwarmClient client = _agent.Connect();
        using MemoryStream content = new(new byte[64 << 20]);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => client.PutAsync(content));

        Assert.Equal((ErrorCode.DiskFull, "the disk is full; free some"), (refused.Code, refused.Message));
    }

    [Fact]
    public async Task A_refused_file_of_a_campaign_is_named()
    {
        (_agent.MaxPutBytes, _agent.Refusal, _agent.RefusalText) = (0, ErrorCode.BrokerUnavailable, "no log");
        await File.WriteAllTextAsync(Path.Combine(_agent.Folder.FullName, "in.txt"), "hello");
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        campaign.Step("a").Run("true").Reads("in.txt");
        using SwarmClient client = _agent.Connect();

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => campaign.DispatchAsync(client));

        Assert.Equal((ErrorCode.BrokerUnavailable, "'in.txt': no log"), (refused.Code, refused.Message));
    }

    [Fact]
    public async Task A_large_campaign_is_uploaded_and_submitted_by_digest()
    {
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        string filler = new('x', 100_000);
        for (int i = 0; i < 40; i++)
        {
            campaign.Step($"a{i}").Run("echo", filler);
        }

        using SwarmClient client = _agent.Connect();

        await campaign.DispatchAsync(client, CancellationToken.None);

        SubmitRequest submitted = Assert.Single(_agent.Submitted);
        Assert.True(submitted.Campaign.IsEmpty);
        Assert.True(_agent.Blobs.ContainsKey(ModelCodec.Decode(submitted.CampaignDigest)));
    }

    [Fact]
    public async Task A_watch_resumes_after_broken_connections_without_duplicates()
    {
        Script(20);
        _agent.BreakAfter = 3;
        using SwarmClient client = _agent.Connect();
        List<long> numbers = [];

        await foreach (CampaignEvent change in client.WatchAsync("c1", 0, TimeoutToken()))
        {
            numbers.Add(change.Number);
        }

        Assert.Equal(Enumerable.Range(1, 20).Select(n => (long)n), numbers);
        Assert.True(_agent.Watches.Count >= 6);
    }

    [Fact]
    public async Task A_watch_moves_to_another_agent_when_one_dies()
    {
        Script(10);
        using SwarmClient client = ConnectBehindDead();
        long last = 0;

        await foreach (CampaignEvent change in client.WatchAsync("c1", 4, TimeoutToken()))
        {
            Assert.Equal(Math.Max(4, last) + 1, change.Number);
            last = change.Number;
        }

        Assert.Equal(10, last);
        Assert.Equal("fake", client.Agent);
    }

    [Fact]
    public async Task Files_and_logs_also_move_to_another_agent_when_one_is_dead()
    {
        await File.WriteAllTextAsync(Path.Combine(_agent.Folder.FullName, "a.txt"), "hello");
        Campaign campaign = new("c", id: "c1", file: Path.Combine(_agent.Folder.FullName, "campaign.cs"));
        campaign.Step("a").Run("cat", "a.txt").Reads("a.txt");
        _agent.Logs.Add(new LogChunk { Content = Google.Protobuf.ByteString.CopyFromUtf8("said") });
        using SwarmClient dispatching = ConnectBehindDead();
        using SwarmClient putting = ConnectBehindDead();
        using SwarmClient reading = ConnectBehindDead();

        using CampaignRun run = await campaign.DispatchAsync(dispatching, TimeoutToken());
        await putting.PutAsync(new MemoryStream([1, 2, 3]), TimeoutToken());
        List<LogPiece> pieces = await reading.LogsAsync(new LogQuery("c1", "a"), TimeoutToken()).ToListAsync();

        Assert.Single(_agent.Submitted);
        Assert.Equal(2, _agent.Blobs.Count);
        Assert.Single(pieces);
    }

    [Fact]
    public async Task An_unanswered_submission_names_the_id_to_retry_with()
    {
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        _agent.LosesSubmissions = true;
        using SwarmClient client = _agent.Connect();

        SwarmException lost =
            await Assert.ThrowsAsync<SwarmException>(() => campaign.DispatchAsync(client, TimeoutToken()));

        Assert.Equal(ErrorCode.PeerUnreachable, lost.Code);
        Assert.Contains("Campaign c1 may still have been accepted", lost.Message);
        Assert.Contains("--id c1", lost.Message);
    }

    [Fact]
    public async Task An_unsent_submission_is_not_reported_as_possibly_accepted()
    {
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        using SwarmClient client = SwarmClient.Connect([Dead()]);

        SwarmException lost =
            await Assert.ThrowsAsync<SwarmException>(() => campaign.DispatchAsync(client, TimeoutToken()));

        Assert.DoesNotContain("accepted", lost.Message);
    }

    [Fact]
    public async Task Locate_has_no_deadline()
    {
        using SwarmClient client = _agent.Connect();

        await client.LocateAsync("hpc://big", TimeoutToken());

        Assert.Null(_agent.LocateDeadline);
    }

    [Fact]
    public async Task A_run_completes_with_its_final_state()
    {
        Script(5);
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        using SwarmClient client = _agent.Connect();

        CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);
        CampaignResult result = await run.Completion;

        Assert.True(result.Succeeded);
        Assert.Equal(ActivityState.Completed, result.State);
    }

    [Fact]
    public async Task A_run_completes_with_all_files_that_it_published()
    {
        Script(1);
        _agent.Campaign.Published.Add(Published("a"));
        _agent.Campaign.NextPublished = 1000;
        _agent.Pages[1000] = new ShowCampaignReply { NextPublished = 2000 };
        _agent.Pages[2000] = new ShowCampaignReply { Published = { Published("b") } };
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        using SwarmClient client = _agent.Connect();

        using CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);

        Assert.Equal(["a", "b"], (await run.Completion).Published.Select(file => file.Path));
    }

    [Fact]
    public async Task A_retried_campaign_completes_with_its_last_result()
    {
        Script(4);
        _agent.Changes[1].Activity = -1;
        _agent.Changes[1].State = Swarm.Protocol.V1.ActivityState.Failed;
        _agent.BreakAfter = 2;
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        using SwarmClient client = _agent.Connect();

        // The first watch ends at the failure, and the campaign is retried before its result is read.
        _agent.Campaign.Summary.State = Swarm.Protocol.V1.ActivityState.Running;
        _agent.Shown = () => _agent.Campaign = new ShowCampaignReply
        {
            Summary = new(_agent.Campaign.Summary) { State = Swarm.Protocol.V1.ActivityState.Completed },
        };

        using CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);

        Assert.True((await run.Completion).Succeeded);
        Assert.Equal([long.MaxValue, 0, 2], _agent.Watches);
    }

    [Fact]
    public async Task Completion_asks_for_no_change_of_an_activity()
    {
        Script(4);
        Campaign campaign = new("c", id: "c1");
        campaign.Noop("a");
        using SwarmClient client = _agent.Connect();

        using CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);

        Assert.True((await run.Completion).Succeeded);
        Assert.Equal([long.MaxValue], _agent.Watches);
    }

    [Fact]
    public async Task A_refusal_keeps_its_code_and_message()
    {
        _agent.Refusal = ErrorCode.CampaignConflict;
        _agent.RefusalText = "'c1' is taken by another campaign.";
        using SwarmClient client = _agent.Connect();

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => client.ListCampaignsAsync());

        Assert.Equal(ErrorCode.CampaignConflict, refused.Code);
        Assert.Equal("'c1' is taken by another campaign.", refused.Message);
    }

    [Fact]
    public async Task An_unreachable_agent_gives_an_error_with_the_remedy()
    {
        using SwarmClient client = SwarmClient.Connect(
            [AgentAddress.OfSocket("gone", Path.Combine(_agent.Folder.FullName, "gone.sock"))]);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => client.StatusAsync());

        Assert.Equal(ErrorCode.PeerUnreachable, refused.Code);
        Assert.Contains("swarm agent start", refused.Message);
    }

    [Fact]
    public async Task An_output_is_saved_whole_over_broken_connections()
    {
        byte[] content = [.. Enumerable.Range(0, 10_500).Select(n => (byte)(n * 7))];
        AddFile("m17.jpg", content, executable: true);
        _agent.BreakAfter = 2;
        using SwarmClient client = _agent.Connect();
        string target = Path.Combine(_agent.Folder.FullName, "out", "m17.jpg");

        IReadOnlyList<string> written = await client.Find("c1/shrink").SaveAsAsync(target, TimeoutToken());

        Assert.Equal([target], written);
        Assert.Equal(content, await File.ReadAllBytesAsync(target));
        Assert.Single(Directory.EnumerateFiles(Path.GetDirectoryName(target)!));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(target).HasFlag(UnixFileMode.UserExecute));
    }

    [Fact]
    public async Task Several_files_are_saved_below_a_folder_and_none_outside_it()
    {
        AddFile("images/a.png", [1, 2, 3]);
        AddFile("images/deep/b.png", [4]);
        using SwarmClient client = _agent.Connect();
        string target = Path.Combine(_agent.Folder.FullName, "out");

        await client.Find("c1/take").SaveAsAsync(target, TimeoutToken());

        Assert.Equal([4], await File.ReadAllBytesAsync(Path.Combine(target, "images/deep/b.png")));
        AddFile("../evil", [6]);
        await Assert.ThrowsAsync<FormatException>(() => client.Find("c1/take").SaveAsAsync(target, TimeoutToken()));
        Assert.False(File.Exists(Path.Combine(_agent.Folder.FullName, "evil")));
    }

    [Fact]
    public async Task A_download_with_a_wrong_digest_is_not_saved()
    {
        AddFile("a.bin", [1, 2, 3]);
        _agent.Blobs[Digest.Of([1, 2, 3])] = [1, 2, 4];
        using SwarmClient client = _agent.Connect();
        string target = Path.Combine(_agent.Folder.FullName, "a.bin");

        SwarmException wrong = await Assert.ThrowsAsync<SwarmException>(
            () => client.Find("x").SaveAsAsync(target, TimeoutToken()));

        Assert.Equal(ErrorCode.ChecksumMismatch, wrong.Code);
        Assert.Empty(Directory.EnumerateFiles(_agent.Folder.FullName, "*a.bin*"));
    }

    [Fact]
    public async Task Planning_does_not_submit()
    {
        Campaign campaign = new("c");
        campaign.Noop("a");
        using SwarmClient client = _agent.Connect();

        CampaignPlan plan = await client.PlanAsync(campaign);

        Assert.Equal("hpc", Assert.Single(Assert.Single(plan.Activities).Candidates).Agent);
        Assert.Empty(_agent.Submitted);
    }

    private AgentAddress Dead() => AgentAddress.OfSocket("dead", Path.Combine(_agent.Folder.FullName, "dead.sock"));

    private SwarmClient ConnectBehindDead() =>
        SwarmClient.Connect([Dead(), AgentAddress.OfSocket("fake", _agent.Socket)]);

    private static CancellationToken TimeoutToken() => new CancellationTokenSource(TimeSpan.FromSeconds(30)).Token;

    private void Script(int changes)
    {
        for (int number = 1; number <= changes; number++)
        {
            bool isEnd = number == changes;
            _agent.Changes.Add(new CampaignChange
            {
                CampaignId = "c1",
                Number = number,
                Activity = isEnd ? -1 : 0,
                ActivityName = isEnd ? "" : "a",
                State = isEnd ? Swarm.Protocol.V1.ActivityState.Completed : Swarm.Protocol.V1.ActivityState.Running,
            });
        }

        _agent.Campaign.Summary.State = Swarm.Protocol.V1.ActivityState.Completed;
        _agent.Campaign.Summary.LastChange = changes;
    }

    private static PublishedOutput Published(string path) => new()
    {
        Path = path,
        File = ModelCodec.Encode(new OutputFile(path, 1, Digest.Of("x"u8), false)),
    };

    private void AddFile(string path, byte[] content, bool executable = false)
    {
        Digest digest = Digest.Of(content);
        _agent.Blobs[digest] = content;
        _agent.Located.Files.Add(ModelCodec.Encode(new OutputFile(path, content.Length, digest, executable)));
    }
}
