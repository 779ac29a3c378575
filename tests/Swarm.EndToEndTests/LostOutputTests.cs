using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What real agents do and say when outputs are lost, or exist only once.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class LostOutputTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Chains = 12;

    [RequiresTool("nats-server")]
    public async Task All_chains_of_a_killed_agent_are_made_again_after_one_attempt_of_their_gather()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        await DrainAsync(swarm, "a", "c");
        int[] chains = [.. Enumerable.Range(10, Chains)];
        string id = await swarm.DispatchAsync(
            "a",
            [
                "lost",
                .. chains.SelectMany(i => (string[])
                [
                    "--bash", $"first{i}", $"{swarm.RecordExecution}; echo {i} > n", "--writes", "n",

                    // Too many files to be listed in the log.
                    "--bash", $"second{i}", $"{swarm.RecordExecution}; mkdir d{i}; for f in $(seq {i * 2}); do "
                        + $"echo $(cat n) $f > d{i}/$f; done", "--reads", $"first{i}", "--writes", $"d{i}",
                ]),
                "--bash", "ready", swarm.RecordExecution,
                .. chains.SelectMany(i => (string[])["--after", $"second{i}"]),
                "--bash", "gather", "cat d*/1 > all", "--writes", "all", "--after", "ready", "--on", "a",
                .. chains.SelectMany(i => (string[])["--reads", $"second{i}"]),
            ]);
        await swarm.WaitForRunsAsync("ready", 1);
        await swarm["b"].KillAsync();
        await swarm.WaitForViewAsync("a", "a", "c");

        await DrainAsync(swarm, "a", "c", "--resume");
        await swarm.WaitForEndAsync(id, "a");

        (await swarm.RunAsync("data", "get", $"{id}/gather", swarm.Home.File("all"), "--agent", "a")).AssertSuccess();
        Assert.Equal(chains.Select(i => $"{i} 1"), File.ReadAllLines(swarm.Home.File("all")));
        Assert.Equal(4 * Chains, swarm.Executions().Count(line => line.Contains("first") || line.Contains("second")));
        JsonElement gather = await swarm.JsonAsync("activity", "show", $"{id}/gather", "--agent", "a");
        Assert.Equal(2, gather.GetProperty("attempts").GetInt32());
    }

    [RequiresTool("nats-server")]
    public async Task Drain_stop_locate_and_ls_tell_which_copies_exist()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        string id = await swarm.DispatchAsync(
            "a", "copies",
            "--bash", "only", "echo 1 > x", "--writes", "x", "--on", "b",
            "--bash", "shared", "echo 2 > y", "--writes", "y", "--on", "b",
            "--bash", "reader", "cat y", "--reads", "shared", "--on", "a");
        await swarm.WaitForEndAsync(id, "a");
        await swarm.WaitForEndAsync(id, "b");
        Assert.Equal(["b"], await HoldersAsync("only"));
        Assert.Equal(["b", "a"], await HoldersAsync("shared"));
        JsonElement both = (await swarm.JsonAsync("data", "ls", $"{id}/shared", "--agent", "a"))[0];
        Assert.Equal(["b", "a"], both.GetProperty("agents").EnumerateArray().Select(agent => agent.GetString()));

        foreach (string command in (string[])["drain", "stop"])
        {
            CommandResult said = (await swarm.RunAsync("agent", command, "b")).AssertSuccess();
            Assert.Contains($"Only agent 'b' holds the outputs of {id}/only. ", said.Error, StringComparison.Ordinal);
        }

        Assert.Empty(await HoldersAsync("only"));
        Assert.Equal(["a"], await HoldersAsync("shared"));
        JsonElement listed = await swarm.JsonAsync("data", "ls", id, "--all", "--agent", "a");
        Assert.Equal(["", "a"], listed.EnumerateArray().Select(row => row.GetProperty("agent").GetString() ?? ""));
        await AssertAllViewsSayAsync("away", "away with b", statusCode: 0);
        (await swarm.RunAsync("agent", "evict", "b", "--agent", "a")).AssertSuccess();
        await AssertAllViewsSayAsync("lost", "lost at b", statusCode: 1);

        // The activity can run only on b, so a retry would not help.
        async Task AssertAllViewsSayAsync(string state, string whereabouts, int statusCode)
        {
            string shown = (await swarm.RunAsync("campaign", "show", id)).Output;
            Assert.All([$"(2 B, {whereabouts}", $"--resume {id}"], text => Assert.Contains(text, shown));
            JsonElement missing = (await swarm.JsonAsync("campaign", "show", id)).GetProperty("missing");
            Assert.Equal(state, Assert.Single(missing.EnumerateArray()).GetProperty("availability").GetString());
            Assert.Equal(state, (await swarm.JsonAsync("data", "ls", id))[0].GetProperty("availability").GetString());
            CommandResult analyzed = await swarm.RunAsync("campaign", "analyze", id, "-o", "quiet");
            Assert.Contains($"outputs-{state}", analyzed.Output);
            foreach (string reference in (string[])[id, $"{id}/only"])
            {
                CommandResult fetched = await swarm.RunAsync("data", "get", reference, "fetched");
                Assert.NotEqual(0, fetched.ExitCode);
                Assert.Contains($"outputs of 'only' are {whereabouts}", fetched.Error);
            }

            CommandResult status = await swarm.RunAsync("status");
            Assert.Matches($"result-{state}: results of copies .* are {whereabouts}", status.Output);
            Assert.Equal(statusCode, status.ExitCode);
        }

        async Task<IEnumerable<string>> HoldersAsync(string activity) =>
            (await swarm.JsonAsync("data", "locate", $"{id}/{activity}", "--agent", "a"))[0]
                .GetProperty("agents").EnumerateArray().Select(agent => agent.GetString()!);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_results_of_a_retired_agent_are_shown_saved_and_guarded_at_their_new_holder()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await swarm.DispatchAsync(
            "a", "retired", "--bash", "make", "echo 1 > x; chmod 755 x", "--writes", "x", "--on", "b");
        await swarm.WaitForEndAsync(id, "b");
        (await swarm.RunAsync("agent", "drain", "a")).AssertSuccess();

        (await swarm.RunAsync("agent", "retire", "b")).AssertSuccess();
        await swarm.WaitForViewAsync("a", "a", "c");

        string shown = (await swarm.RunAsync("campaign", "show", id, "--agent", "a")).Output;
        Assert.Contains("(2 B, a copy on c", shown, StringComparison.Ordinal);
        CommandResult said = (await swarm.RunAsync("agent", "drain", "c")).AssertSuccess();
        Assert.Contains($"Only agent 'c' holds the outputs of {id}. ", said.Error, StringComparison.Ordinal);
        (await swarm.RunAsync("data", "get", $"{id}/make", swarm.Home.File("x"), "--agent", "a")).AssertSuccess();
        int mode = (int)File.GetUnixFileMode(swarm.Home.File("x"));
        Assert.Equal((mode & 0x124) >> 2, mode & 0x49);
    }

    private static async Task DrainAsync(TestSwarm swarm, string one, string other, params string[] flags)
    {
        (await swarm.RunAsync(["agent", "drain", one, .. flags])).AssertSuccess();
        (await swarm.RunAsync(["agent", "drain", other, .. flags])).AssertSuccess();
    }
}
