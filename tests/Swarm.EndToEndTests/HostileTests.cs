using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A Byzantine member sends invalid messages. The others drop and log them and keep working.</summary>
[Trait("Tier", "Full")]
public sealed class HostileTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Seed = 20;
    private const int Messages = 3_000;
    private const int Activities = 20;
    private const int Misplaced = 128;
    private const int Slots = 4;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task Bad_messages_on_all_endpoints_are_dropped_counted_and_logged_while_work_continues()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c", "evil");
        using HostileMember evil = await HostileMember.TakeOverAsync(swarm, swarm["evil"], new Random(Seed));
        using CancellationTokenSource limit = new(s_limit);
        Task attack = evil.AttackAsync(Messages, limit.Token);
        string id = await swarm.DispatchAsync("a", ["work", .. Enumerable.Range(0, Activities).SelectMany(number =>
            new[] { "--bash", $"t{number}", $"{swarm.RecordExecution}; sleep 0.1" })]);
        CampaignJson facts = await swarm.WaitForEndAsync(id, "b");
        await attack;

        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.Equal(Activities, facts.Activities.Count(name => facts.AttemptsOf(name) == 1));
        foreach (string name in new[] { "a", "b", "c" })
        {
            Assert.False(swarm[name].HasExited);
            JsonElement status = await swarm.JsonAsync("agent", "status", name);
            Dictionary<string, long> reasons = status.GetProperty("dropped").EnumerateArray().ToDictionary(
                one => one.GetProperty("reason").GetString()!, one => one.GetProperty("count").GetInt64());
            Assert.Equal(reasons.Values.Sum(), status.GetProperty("peerMessagesDropped").GetInt64());
            Assert.Contains("late", reasons);
            Assert.NotEqual(0, status.GetProperty("requestsRefused").GetInt64());
            long dropped = reasons["forged"] + reasons["malformed"];
            Assert.True(dropped > Messages / 20, $"{name} counted {dropped} dropped messages");
            Assert.Contains(swarm[name].Log, line => line.Contains("evil", StringComparison.Ordinal)
                && line.Contains("with an invalid signature", StringComparison.Ordinal));
            string[] faults =
            [
                .. swarm[name].Log.SkipWhile(line => !line.Contains("Unhandled", StringComparison.Ordinal)
                    && !line.Contains("failed unexpectedly", StringComparison.Ordinal)).Take(10),
            ];
            Assert.True(faults.Length == 0, string.Join('\n', faults));
        }

        foreach ((string answer, long count) in evil.Responses)
        {
            output.WriteLine($"{count} × {answer}");
        }
    }

    [RequiresTool("nats-server")]
    public async Task Votes_for_another_swarm_or_epoch_are_dropped_and_equivocation_bans_until_a_pardon()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c", "evil");
        using HostileMember evil = await HostileMember.TakeOverAsync(swarm, swarm["evil"], new Random(Seed));
        using CancellationTokenSource limit = new(s_limit);

        // One frame, because a pause would remove it from the view, and votes of a past epoch cause no ban.
        await evil.BroadcastAsync(
            Enumerable.Range(0, Misplaced).Select(number =>
                number % 2 == 0 ? evil.Messages.VoteOfAnotherSwarm() : evil.Messages.VoteOfAnotherEpoch())
                .Concat(Enumerable.Range(0, Slots).SelectMany(slot => evil.Messages.Equivocate(slot))),
            limit.Token);
        foreach (string name in new[] { "a", "b", "c" })
        {
            // The count is logged at each power of two, so this line shows that all were dropped.
            await swarm[name].WaitForLogAsync($"a VoteCast with an invalid signature ({Misplaced} so far)");
        }

        // The votes signed for this swarm and epoch are valid, and they prove the equivocation.
        foreach (string name in new[] { "a", "b", "c" })
        {
            await swarm[name].WaitForLogAsync("signed two different votes");
        }

        // It stops sending and is removed from the view. The ban stays listed.
        await Until.HoldsAsync(
            async () => (await EntryAsync()).GetProperty("observers").GetArrayLength() == 0, s_limit, "evil is out");
        JsonElement gone = await EntryAsync();
        Assert.Equal("barred", gone.GetProperty("state").GetString());
        Assert.Matches(@"^signed both \w+ and \w+ for slot [\d.]+, ballot \d", gone.GetProperty("why").GetString());

        // A new process of that name stays banned until an operator pardons it.
        await swarm["evil"].StartAsync(swarm.JoinFlags);
        await Until.HoldsAsync(
            async () => (await EntryAsync()).GetProperty("observers").GetArrayLength() > 0, s_limit, "evil is in");
        await ListsAsync("barred");
        (await swarm.RunAsync("agent", "pardon", "evil", "--agent", "b")).AssertSuccess();
        await ListsAsync("member");

        async Task<JsonElement> EntryAsync() => (await swarm.JsonAsync("agent", "list", "--agent", "a"))
            .EnumerateArray().Single(entry => entry.GetProperty("agent").GetString() == "evil");

        Task ListsAsync(string state) => Until.HoldsAsync(
            async () => await swarm.StateOfAsync("evil") == state, s_limit, $"evil is listed as {state}");
    }
}
