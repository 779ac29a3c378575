using Microsoft.Extensions.Time.Testing;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>A program is told when its values come from different runs.</summary>
public sealed class AwaitedValueTests
{
    [Fact]
    public async Task A_value_that_is_read_after_the_end_is_checked_against_a_restore()
    {
        await using FakeControl agent = await StartAsync("a", "b");
        FakeTimeProvider time = new();
        using SwarmClient client = new([AgentAddress.OfSocket("one", agent.Socket)], time);
        using CampaignRun run = new(client, CampaignId.Parse("c1"), ownsClient: false);
        await run.Ends.WaitForCampaignAsync(default);
        await run.Values.ConfirmAsync("a", default);

        agent.Refusal = ErrorCode.LostFromLog;
        time.Advance(TimeSpan.FromSeconds(2));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => run.Values.ConfirmAsync("b", default));
        Assert.Equal(ErrorCode.LostFromLog, refused.Code);
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("other", 0)]
    public async Task A_value_that_was_computed_again_after_it_was_read_gets_one_warning(string read, int warnings)
    {
        await using FakeControl agent = await StartAsync("a", "a", "b");
        using SwarmClient client = agent.Connect();
        List<string> notes = [];
        client.Connection.OnNote = notes.Add;
        using CampaignRun run = new(client, CampaignId.Parse("c1"), ownsClient: false);
        await run.Values.ConfirmAsync(read, default);

        await run.Ends.WaitForCampaignAsync(default);

        Assert.Equal(warnings, notes.Count(note => note.Contains("'a' ran again", StringComparison.Ordinal)));
    }

    private static async Task<FakeControl> StartAsync(params string[] completed)
    {
        FakeControl agent = await FakeControl.StartAsync("one");
        agent.Changes.AddRange(completed.Append("").Select((name, i) => new V1.CampaignChange
        {
            CampaignId = "c1",
            Number = i + 1,
            Activity = name.Length - 1,
            ActivityName = name,
            State = V1.ActivityState.Completed,
        }));
        return agent;
    }
}
