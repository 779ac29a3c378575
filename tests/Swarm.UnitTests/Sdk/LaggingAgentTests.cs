using Swarm.Protocol.V1;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Failing over to a lagging agent does not end a watch early.</summary>
public sealed class LaggingAgentTests : IAsyncLifetime
{
    private FakeControl _ahead = null!;
    private FakeControl _behind = null!;

    public async Task InitializeAsync()
    {
        _ahead = await FakeControl.StartAsync("ahead");
        _behind = await FakeControl.StartAsync("behind");
    }

    public async Task DisposeAsync()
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
    public async Task A_change_number_beyond_the_end_is_not_waited_for()
    {
        _behind.Campaign = ReplyAfter(Change(2, ActivityState.Failed));
        using SwarmClient client = _behind.Connect();

        Assert.Empty(await NumbersAsync(client, 999_999));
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
}
