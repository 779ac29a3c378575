using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Three agents without faults.</summary>
[Trait("Tier", "Full")]
public sealed class TrioTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TestHome.CommandTimeout;

    [RequiresTool("nats-server")]
    public async Task Data_moves_to_the_agent_that_needs_it_and_is_the_same_there()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await swarm.DispatchAsync(
            "a", "moves",
            "--bash", "make", "seq 100000 > n.txt", "--writes", "n.txt", "--on", "b",
            "--bash", "use", $"{swarm.RecordExecution}; sha256sum < n.txt > sum.txt", "--reads", "make", "--writes",
            "sum.txt",
            "--on", "c");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "a");
        Assert.Equal("Completed", facts.State);
        Assert.Equal(["b", "c"], new[] { facts.AgentOf("make"), facts.AgentOf("use") });
        Assert.Equal(["use 1 c"], swarm.Executions());

        (await swarm.RunAsync("data", "get", $"{id}/use", swarm.Home.File("sum.txt"))).AssertSuccess();
        (await swarm.RunAsync("data", "get", $"{id}/make", swarm.Home.File("n.txt"), "--agent", "c")).AssertSuccess();
        string digest = Convert.ToHexStringLower(
            System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(swarm.Home.File("n.txt"))));
        Assert.StartsWith(digest, File.ReadAllText(swarm.Home.File("sum.txt")), StringComparison.Ordinal);

        foreach (string agent in new[] { "a", "b", "c" })
        {
            JsonElement list = (await swarm.RunAsync("campaign", "list", "--agent", agent, "--output", "json")).Json;
            Assert.Equal("Completed", Assert.Single(list.EnumerateArray()).GetProperty("state").GetString());
        }
    }

    [RequiresTool("nats-server")]
    public async Task Agents_leave_rejoin_are_evicted_and_pardoned_and_a_wrong_secret_is_refused()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");

        string wrong = swarm.Home.File("wrong", new string('x', 32));
        File.SetUnixFileMode(wrong, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        (await swarm.Home.RunAsync(
            "agent", "start", "--name", "d", "--port", "0", "--join", swarm.Founder.Endpoint, "--secret-file", wrong))
            .AssertRefused(78, "secret");

        (await swarm.RunAsync("agent", "stop", "c")).AssertSuccess();
        Assert.Equal(0, (await swarm["c"].WaitForExitAsync(s_limit)).ExitCode);
        await swarm.WaitForCommonViewAsync("a", "b");
        await swarm["c"].StartAsync(swarm.JoinFlags);
        await swarm.WaitForCommonViewAsync("a", "b", "c");

        (await swarm.RunAsync("agent", "evict", "c", "--reason", "a test", "--agent", "a")).AssertSuccess();
        await swarm["c"].WaitForExitAsync(s_limit);
        await swarm["c"].AssertJoinRefusedAsync(s_limit, "a test", swarm.JoinFlags);
        Assert.Equal("evicted", await swarm.StateOfAsync("c"));
        (await swarm.RunAsync("agent", "pardon", "c", "--agent", "b")).AssertSuccess();

        // Any member can admit it, not only the founder.
        await swarm["c"].StartAsync(["--join", swarm["b"].Endpoint, .. swarm.JoinFlags[2..]]);
        await swarm.WaitForCommonViewAsync("a", "b", "c");

        string id = await swarm.DispatchAsync("b", "back", "--bash", "one", swarm.RecordExecution, "--on", "c");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        Assert.Equal(["one 1 c"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task The_simulator_replays_an_agents_recording()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        string recording = swarm.Home.File("recording");
        await swarm.AddAsync("c", "--record", recording);
        await swarm.WaitForCommonViewAsync("a", "b", "c");
        string id = await swarm.DispatchAsync(
            "a", "recorded", "--bash", "one", swarm.RecordExecution, "--on", "c", "--bash", "two",
            swarm.RecordExecution, "--on", "b");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "c")).State);
        (await swarm.RunAsync("agent", "stop", "c")).AssertSuccess();
        await swarm["c"].WaitForExitAsync(s_limit);

        await using ChildProgram replay =
            ChildProgram.Start([.. SwarmBinary.Simulator, "--replay", recording], AmbientEnvironment.Variables);
        string[] trace = (await replay.WaitAsync(s_limit)).AssertSuccess().Output.Split('\n');

        // It received both decisions and ran only its own assignment.
        Assert.EndsWith("steps repeated: nothing wrong", trace[^1], StringComparison.Ordinal);
        Assert.Contains(trace, line => line.Contains($"{id}/0#1 to c@", StringComparison.Ordinal));
        Assert.Contains(trace, line => line.Contains($"{id}/1#1 to b@", StringComparison.Ordinal));
        Assert.Single(trace, line => line.Contains("-> run ", StringComparison.Ordinal));
    }
}
