using Swarm.Protocol.V1;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Failing over to a lagging agent does not end a watch early.</summary>
public sealed class LaggingAgentTests : IAsyncLifetime
{
    private FakeControl _ahead = null!;
    private FakeControl _behind = null!;

    public async ValueTask InitializeAsync()
    {
        _ahead = await FakeControl.StartAsync("ahead");
        _behind = await FakeControl.StartAsync("behind");
    }

    public async ValueTask DisposeAsync()
    {
        await _ahead.DisposeAsync();
        await _behind.DisposeAsync();
    }

    [Fact]
    public async Task The_stale_end_of_a_retried_campaign_does_not_end_the_watch()
    {
        CampaignChange[] history =
        [
            Change(1, ActivityState.Running), Change(2, ActivityState.Failed), Change(3, ActivityState.Running),
            Change(4, ActivityState.Completed),
        ];
        _ahead.Changes.AddRange(history);
        _ahead.BreakAfter = 3;
        _ahead.Campaign = ReplyAfter(history[3]);
        _behind.Changes.AddRange(history[..2]);
        _behind.Campaign = ReplyAfter(history[1]);
        _behind.Shown = () =>
        {
            _behind.Shown = null;
            _behind.Changes.AddRange(history[2..]);
            _behind.Campaign = ReplyAfter(history[3]);
        };
        using SwarmClient client = SwarmClient.Connect(
            [AgentAddress.OfSocket("ahead", _ahead.Socket), AgentAddress.OfSocket("behind", _behind.Socket)]);

        Assert.Equal([1, 2, 3, 4], await NumbersAsync(client, 0));
    }

    [Fact]
    public async Task A_call_passes_over_an_agent_that_has_not_replayed_the_log()
    {
        (_behind.Refusal, _behind.IsStarting) = (Swarm.Model.ErrorCode.NotReady, true);
        using SwarmClient client = ConnectToBoth();

        await client.ListCampaignsAsync();

        Assert.Equal("ahead", client.Agent);
        using SwarmClient alone = SwarmClient.Connect(
            [AgentAddress.OfSocket("behind", _behind.Socket), AgentAddress.OfSocket("down", $"{_ahead.Socket}.no")]);
        Assert.Contains(
            "has not read the log",
            (await Assert.ThrowsAsync<Swarm.Model.SwarmException>(() => alone.ListCampaignsAsync())).Message);
    }

    [Theory]
    [InlineData(true, true, "behind")]
    [InlineData(false, true, "ahead")]
    [InlineData(false, false, "behind")]
    public async Task A_client_leaves_its_agent_only_for_one_that_reaches_the_log(bool first, bool second, string used)
    {
        (_behind.ReachesLog, _ahead.ReachesLog) = (() => first, () => second);
        using SwarmClient client = ConnectToBoth();

        await client.ListCampaignsAsync();

        Assert.Equal(used, Assert.Single([_behind, _ahead], one => one.Calls.Contains("ListCampaigns")).Name);
    }

    [Theory]
    [InlineData(Swarm.Model.ErrorCode.BrokerUnavailable)]
    [InlineData(Swarm.Model.ErrorCode.UnknownCampaign)]
    public async Task A_call_is_repeated_elsewhere_if_its_agent_was_cut_off_meanwhile(Swarm.Model.ErrorCode refusal)
    {
        _behind.Refusal = refusal;
        _behind.ReachesLog = () => !_behind.Calls.Contains("ListCampaigns");
        using SwarmClient client = ConnectToBoth();

        await client.ListCampaignsAsync();

        Assert.All([_behind, _ahead], one => Assert.Contains("ListCampaigns", one.Calls));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_upload_is_repeated_elsewhere_if_its_agent_was_cut_off_meanwhile(bool isForCampaign)
    {
        (_behind.Refusal, _behind.MaxPutBytes) = (Swarm.Model.ErrorCode.BrokerUnavailable, 1 << 20);
        _behind.ReachesLog = () => !_behind.Calls.Contains("Put");
        using SwarmClient client = ConnectToBoth();
        byte[] bytes = new byte[3 << 20];
        new Random(1).NextBytes(bytes);

        if (isForCampaign)
        {
            File.WriteAllBytes(Path.Combine(_ahead.Folder.FullName, "big.bin"), bytes);
            Swarm.Sdk.Campaign campaign =
                new("c", id: "c1", file: Path.Combine(_ahead.Folder.FullName, "campaign.cs"));
            campaign.Step("a").Run("true").Reads("big.bin");
            using CampaignRun run = await campaign.DispatchAsync(client, CancellationToken.None);
            Assert.Single(_ahead.Submitted);
        }
        else
        {
            using MemoryStream content = new([0, .. bytes]) { Position = 1 };
            await client.PutAsync(content);
        }

        Assert.Contains("Put", _behind.Calls);
        Assert.Contains(Swarm.Model.Digest.Of(bytes), _ahead.Blobs.Keys);
    }

    [Fact]
    public async Task The_refusal_of_an_agent_that_reaches_the_log_is_final()
    {
        _behind.Refusal = Swarm.Model.ErrorCode.UnknownCampaign;
        using SwarmClient client = ConnectToBoth();

        await Assert.ThrowsAsync<Swarm.Model.SwarmException>(() => client.ShowCampaignAsync("c1"));

        Assert.Empty(_ahead.Calls);
    }

    [Fact]
    public async Task A_call_does_not_wait_for_an_agent_that_is_cut_off()
    {
        _behind.FallsSilent = true;
        _behind.ReachesLog = () => !_behind.Calls.Contains("CancelCampaign");
        using SwarmClient client = ConnectToBoth();
        client.Connection.LogReach!.Interval = TimeSpan.FromMilliseconds(20);

        Assert.True(await client.CancelCampaignAsync("c1"));

        Assert.All([_behind, _ahead], one => Assert.Contains("CancelCampaign", one.Calls));
    }

    [Fact]
    public async Task A_small_upload_does_not_wait_for_an_agent_that_is_cut_off()
    {
        _behind.FallsSilent = true;
        _behind.ReachesLog = () => !_behind.Calls.Contains("Put");
        using SwarmClient client = ConnectToBoth();
        client.Connection.LogReach!.Interval = TimeSpan.FromMilliseconds(20);
        using MemoryStream content = new([1, 2, 3]);

        await client.PutAsync(content);

        Assert.Contains("Put", _behind.Calls);
        Assert.Equal([1, 2, 3], Assert.Single(_ahead.Blobs).Value);
    }

    [Fact]
    public async Task A_download_goes_on_elsewhere_if_an_agent_that_was_cut_off_finds_no_holder()
    {
        byte[] bytes = [1, 2, 3];
        Swarm.Model.Digest digest = Swarm.Model.Digest.Of(bytes);
        _ahead.Blobs[digest] = bytes;
        _behind.ReachesLog = () => !_behind.Calls.Contains("Fetch");
        using SwarmClient client = ConnectToBoth();
        using MemoryStream saved = new();

        await new Swarm.Sdk.Wire.ResumingFetch(client.Connection, $"{digest}", saved)
            .RunAsync(digest, CancellationToken.None);

        Assert.Equal(bytes, saved.ToArray());
    }

    [Fact]
    public async Task A_followed_log_continues_at_another_agent_when_its_own_is_cut_off()
    {
        LogChunk one = new() { Content = Google.Protobuf.ByteString.CopyFromUtf8("one\n") };
        _behind.Logs.Add(one);
        _ahead.Logs.AddRange([one, new() { Content = Google.Protobuf.ByteString.CopyFromUtf8("two\n") }]);
        _ahead.Activities[$"a+{int.MaxValue}"] =
            new() { Summary = new() { Attempt = 1, State = ActivityState.Running } };
        _behind.FallsSilent = true;
        _behind.ReachesLog = () => !_behind.Calls.Contains("ActivityLogs");
        using SwarmClient client = ConnectToBoth();
        client.Connection.LogReach!.Interval = TimeSpan.FromMilliseconds(20);

        List<string> lines = await client.LogsAsync(new("c1", "a", 1, true, 0))
            .Select(piece => System.Text.Encoding.UTF8.GetString(piece.Content.Span)).ToListAsync();

        Assert.Equal(["one\n", "two\n"], lines);
    }

    [Fact]
    public async Task A_refusal_that_arrives_with_the_cancellation_is_a_cancellation()
    {
        using SwarmClient client = _behind.Connect();
        using CancellationTokenSource ended = new();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.Connection.WithFailoverAsync<int>(
            async _ =>
            {
                await ended.CancelAsync();
                throw new global::Grpc.Core.RpcException(new(global::Grpc.Core.StatusCode.NotFound, "no"));
            },
            ended.Token));
    }

    [Fact]
    public async Task A_watch_leaves_an_agent_that_is_cut_off_later()
    {
        _ahead.Changes.AddRange([Change(1, ActivityState.Running), Change(2, ActivityState.Completed)]);
        _ahead.Campaign = ReplyAfter(_ahead.Changes[1]);
        _behind.Changes.Add(_ahead.Changes[0]);
        _behind.FallsSilent = true;
        using SwarmClient client = ConnectToBoth();
        client.Connection.LogReach!.Interval = TimeSpan.FromMilliseconds(20);
        Task<List<long>> numbers = NumbersAsync(client, 0);
        await _behind.Watched.Task;

        _behind.ReachesLog = () => false;

        Assert.Equal([1, 2], await numbers);
    }

    [Fact]
    public async Task A_change_number_beyond_the_end_is_not_waited_for()
    {
        _behind.Campaign = ReplyAfter(Change(2, ActivityState.Failed));
        using SwarmClient client = _behind.Connect();

        Assert.Empty(await NumbersAsync(client, 999_999));
    }

    [Fact]
    public async Task A_long_watch_of_a_lost_campaign_ends_after_two_minutes_and_says_why()
    {
        SkippingTime time = new();
        _behind.Changes.AddRange([Change(1, ActivityState.Queued), Change(2, ActivityState.Running)]);
        _behind.BreakAfter = 1;
        using SwarmClient client = new([AgentAddress.OfSocket("behind", _behind.Socket)], time);
        List<string> notes = [];
        client.Connection.OnNote = notes.Add;
        await using IAsyncEnumerator<CampaignEvent> watch = client.WatchAsync("c1").GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());
        time.Advance(TimeSpan.FromHours(1));
        _behind.Refusal = Swarm.Model.ErrorCode.UnknownCampaign;

        Swarm.Model.SwarmException lost =
            await Assert.ThrowsAsync<Swarm.Model.SwarmException>(async () => await watch.MoveNextAsync());

        Assert.Equal(Swarm.Model.ErrorCode.UnknownCampaign, lost.Code);
        Assert.Contains("a restore or recovery has lost it", lost.Message, StringComparison.Ordinal);
        Assert.InRange(time.Waits.Sum(), 120_000, 124_000);
        Assert.Contains("no longer knows this campaign", Assert.Single(notes), StringComparison.Ordinal);
    }

    private static async Task<List<long>> NumbersAsync(SwarmClient client, long after)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        List<long> numbers = [];
        await foreach (CampaignEvent change in client.WatchAsync("c1", after, limit.Token))
        {
            numbers.Add(change.Number);
        }

        return numbers;
    }

    private static CampaignChange Change(long number, ActivityState state) =>
        new() { CampaignId = "c1", Number = number, Activity = -1, State = state };

    private static ShowCampaignReply ReplyAfter(CampaignChange last) =>
        new() { Summary = new() { Id = "c1", Name = "c", State = last.State, LastChange = last.Number } };

    private SwarmClient ConnectToBoth() => SwarmClient.Connect(
        [AgentAddress.OfSocket("behind", _behind.Socket), AgentAddress.OfSocket("ahead", _ahead.Socket)]);
}
