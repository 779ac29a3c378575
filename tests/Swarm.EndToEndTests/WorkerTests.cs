using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests;

/// <summary>Workers as processes, with other variables and programs than their agent.</summary>
public sealed class WorkerTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Campaign = """
        var campaign = new Swarm.Sdk.Campaign("c");
        campaign.Run("a", "tool").Stdout("x").Repeatable();
        await campaign.DispatchAsync();
        """;

    [RequiresTool("nats-server")]
    public async Task A_repeatable_result_is_reused_until_the_workers_program_changes()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await using ChildProgram worker = await StartAsync(swarm);
        string runs = swarm.Home.File("runs");

        WriteTool(swarm, $"echo >> {runs}; echo one $SITE");
        Assert.Equal(["one here\n", "one here\n"], [await RunAsync("first"), await RunAsync("second")]);
        Assert.Single(File.ReadAllLines(runs));

        WriteTool(swarm, "echo two");
        Assert.Equal("two\n", await RunAsync("third"));
        WriteTool(swarm, "echo three");
        Assert.Equal("three\n", await RunAsync("resumed", "--resume", "last"));

        async Task<string> RunAsync(string results, params string[] flags)
        {
            string file = swarm.Home.File("c.cs", Campaign);
            (await swarm.RunAsync(["campaign", "run", file, "--results", results, .. flags])).AssertSuccess();
            return File.ReadAllText(swarm.Home.File($"{results}/a/x"));
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_killed_worker_leaves_no_program_and_no_file()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await using ChildProgram worker = await StartAsync(swarm);
        string pids = swarm.Home.File("pids");
        WriteTool(
            swarm, $"setsid sleep 600 & echo $! $$ > {pids}; exec env -i sh -c \"sleep 1; kill -9 $PPID; sleep 600\"");

        await swarm.DispatchAsync("a", "c", "--bash", "a", "exec tool");

        await worker.WaitAsync(TimeSpan.FromMinutes(1));
        await Until.HoldsAsync(
            () => File.ReadAllText(pids).Trim().Split(' ').All(pid => !Directory.Exists($"/proc/{pid}/cwd"))
                && Directory.GetDirectories(swarm.Home.File("scratch")).Length == 0,
            TimeSpan.FromMinutes(1),
            "the clean-up");
    }

    private static void WriteTool(TestSwarm swarm, string line) => File.SetUnixFileMode(
        swarm.Home.File("tool", $"#!/bin/sh\n{line}\n"),
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    private static async Task<ChildProgram> StartAsync(TestSwarm swarm)
    {
        await swarm.AddAsync("a", new AgentLaunchOptions(
            ["env", "SITE=here", "SWARM_WORKERS__ONLY=true", "SWARM_EXECUTION__PASSENVIRONMENT__0=SITE"], [], []));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        return swarm.Home.Start(
            ["worker", "start", "--token-file", "token", "--scratch", "scratch"],
            new KeyValuePair<string, string?>("PATH", $"{swarm.Home.Folder}:/usr/bin:/bin"));
    }
}
