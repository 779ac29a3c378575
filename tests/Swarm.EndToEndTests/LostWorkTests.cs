using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Users are told what a restore has lost.</summary>
[Trait("Run", "CI")]
public sealed class LostWorkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_lost_campaign_is_a_problem_until_it_is_forgotten_and_a_watch_does_not_mix_two_histories()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a");
        string kept = await SubmitAsync(swarm, "kept", "sleep 600");
        (await swarm.PoolAsync("a", "backup", "log.tar")).AssertSuccess();
        string lost = await SubmitAsync(swarm, "later");
        (await swarm.PoolAsync("a", "snapshot")).AssertSuccess();
        await swarm.JsonAsync("campaign", "cancel", kept);
        await swarm.JsonAsync("campaign", "retry", kept);
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket("a", swarm.Home.SocketOf("a"))]);
        using CancellationTokenSource limit = new(Replicas.Timeout);
        await using IAsyncEnumerator<CampaignEvent> watch = client.WatchAsync(kept).GetAsyncEnumerator(limit.Token);
        await ReadUntilAsync(change => change.State == ActivityState.Canceled);

        await RestoreAsync(swarm, "log.tar");

        SwarmException ended = await Assert.ThrowsAsync<SwarmException>(() => ReadUntilAsync(_ => false));
        Assert.Contains($"has lost progress of campaign {kept}", ended.Message);
        Assert.Equal(ExitCode.NotFound, ExitCode.Of(ended));
        Assert.Empty(File.ReadAllText($"{swarm["a"].StateFolder}/checkpoints"));
        CommandResult status = await swarm.RunAsync("status");
        Assert.Equal(ExitCode.Failed, status.ExitCode);
        Assert.Contains("has lost 1 campaign of", status.Output);
        Assert.Equal([lost], await LostAsync(swarm, "a"));
        (await swarm.RunAsync("campaign", "show", lost)).AssertRefused(ExitCode.NotFound, $"has lost campaign {lost}");
        (await swarm.PoolAsync("a", "lost", "--forget", kept)).AssertRefused(ExitCode.NotFound, "is not an id");
        Assert.Equal([lost], await LostAsync(swarm, "a", "--forget"));
        Assert.DoesNotContain("has lost", (await swarm.RunAsync("status")).Output);

        async Task ReadUntilAsync(Func<CampaignEvent, bool> isLast)
        {
            do
            {
                Assert.True(await watch.MoveNextAsync());
            }
            while (!isLast(watch.Current));
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Lost_triggers_count_but_what_was_removed_on_purpose_or_is_restored_again_does_not()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a");
        await swarm.AddAsync("b");
        Directory.CreateDirectory($"{swarm["a"].StateFolder}/data/in");
        string deleted = await SubmitAsync(swarm, "deleted");
        await swarm.WaitForEndAsync(deleted, "a");
        await swarm.JsonAsync("campaign", "delete", deleted);
        await AddTriggerAsync("removed");
        await swarm.JsonAsync("trigger", "remove", "removed");
        (await swarm.PoolAsync("a", "snapshot")).AssertSuccess();
        (await swarm.PoolAsync("a", "backup", "early.tar")).AssertSuccess();
        await AddTriggerAsync("frames");
        await AddTriggerAsync("brief");
        await swarm.JsonAsync("trigger", "remove", "brief");
        string later = await SubmitAsync(swarm, "later");
        await swarm.WaitForEndAsync(later, "b");
        string folder = Directory.CreateDirectory($"{swarm["a"].StateFolder}/data/campaigns/{later}").FullName;
        (await swarm.PoolAsync("a", "backup", "late.tar")).AssertSuccess();

        await RestoreAsync(swarm, "early.tar");
        Assert.Equal([later, "brief", "frames"], await LostAsync(swarm, "b"));
        Assert.Contains("1 campaign and 2 triggers", (await swarm.RunAsync("status")).Output);
        string between = await SubmitAsync(swarm, "between");
        await swarm.WaitForEndAsync(between, "b");
        Directory.CreateDirectory($"{swarm["a"].StateFolder}/data/campaigns/{between}");
        string folders = (await swarm.PoolAsync("b", "lost", "--folders")).AssertSuccess().Output;
        Assert.Contains(folder, folders);
        Assert.DoesNotContain(between, folders);
        (await swarm.PoolAsync("b", "lost", "--folders", "--forget")).AssertRefused(ExitCode.Usage, "omit --forget");

        await RestoreAsync(swarm, "late.tar");
        Assert.Equal([between], await LostAsync(swarm, "a"));

        await swarm["b"].KillAsync();
        await Until.HoldsAsync(
            async () =>
            {
                CommandResult partial = await swarm.PoolAsync("a", "lost");
                Assert.Equal(ExitCode.Failed, partial.ExitCode);
                return partial.Error.Contains("b is absent", StringComparison.Ordinal);
            },
            Replicas.Timeout,
            "b is named after its removal too");

        Task AddTriggerAsync(string name) => swarm.JsonAsync(
            "trigger", "add", name, TriggerTests.Template(swarm), "--watch", "a://in", "--agent", "a");
    }

    private static async Task<string> SubmitAsync(TestSwarm swarm, string name, string command = "true") =>
        (await swarm.TryDispatchAsync("a", null, Replicas.Timeout, [name, "--bash", "one", command]))
            .AssertSuccess().Output.Trim();

    private static async Task RestoreAsync(TestSwarm swarm, string backup)
    {
        (await swarm.PoolAsync("a", "restore", backup, "--force")).AssertSuccess();
        await Task.WhenAll(swarm.Agents.Select(agent => agent.WaitForExitAsync(Replicas.Timeout)));
        await Task.WhenAll(swarm.Agents.Select(agent => agent.StartAsync()));
        await swarm.WaitForCommonViewAsync([.. swarm.Agents.Select(agent => agent.Name)]);
    }

    private static async Task<IEnumerable<string?>> LostAsync(TestSwarm swarm, string agent, params string[] flags) =>
        (await swarm.PoolAsync(agent, ["lost", .. flags])).AssertSuccess().Json.EnumerateArray()
            .Select(one => one.GetProperty("id").GetString());
}
