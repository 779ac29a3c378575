using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Swarm.Agent.Execution.Context;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A new process of an agent takes over the local programs of the earlier one.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class AdoptionTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    // Each script first writes its name and process id. The gate 'away' opens while no agent runs.
    private const string Campaign = """
        var c = new Swarm.Sdk.Campaign("c");
        string Until(string gate) => $"until [ -e HOME/{gate} ]; do sleep 0.2; done; ";
        Swarm.Sdk.Activity Add(string name, string gate, string rest) =>
            c.Step(name).Bash($"echo {name} $$ - >> HOME/witness; {Until(gate):raw}{rest:raw}");
        Add("ended", "away", "echo $KEY; seq 5000; cat in > out; echo $SECONDS > HOME/ran")
            .Reads("in").Writes("out").Secret("key", "KEY");
        Add("failed", "away", "exit 7");
        Add("late", "never", "").Within(System.TimeSpan.FromSeconds(6));
        Add("large", "away", "{ head -c 200M /dev/zero && sleep 60; } | tail").Needs(memory: "32 MiB");
        Add("gpu", "back", "echo $CUDA_VISIBLE_DEVICES").Needs(gpus: 1);
        c.Step("second").Bash("echo $CUDA_VISIBLE_DEVICES; touch HOME/back").Needs(gpus: 1)
            .After(Add("first", "away", ""));
        c.Step("sandbox").Bash($"printf my-; {Until("back"):raw}cat in").Reads("in").With("sandbox", "yes");
        c.Step("map").Run("sh", "-c", "echo map{index} $$ - >> HOME/witness; [ {index} != 0 ] || exit 3; "
            + $"{Until("away")}[ {{index}} = 1 ] || {Until("back")}").By("map").ForEach(4).Needs(2);
        await c.DispatchAsync();
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server", "bwrap")]
    public async Task After_a_crash_programs_keep_their_logs_exit_codes_limits_and_devices()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestHome home = swarm.Home;
        File.SetUnixFileMode(home.File("key", "first-secret"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        TestAgent agent = await swarm.AddWithFlagsAsync("a", [], home.File("a.yaml", $$"""
            name: a
            cores: 16
            gpus: 2
            execution:
              maxLogBytes: 1000
              sandboxShows: [{{home.Folder}}]
              secrets: [{name: key, file: {{home.File("key")}}, owners: ["*"]}]
            """));
        home.File("in", "input\n");
        string file = home.File("c.cs", Campaign.Replace("HOME", home.Folder, StringComparison.Ordinal));
        (await swarm.RunAsync("campaign", "run", file, "--detach")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Count == 9, s_limit, "all have started");
        await Until.HoldsAsync(async () => await LogAsync("sandbox") == "my-", s_limit, "the sandbox has started");

        await agent.KillAsync();
        swarm.Open("away");
        home.File("key", "");
        await WaitForExitAsync(swarm, "ended", "failed", "late", "large", "map1");
        await agent.StartAsync();

        CampaignJson facts = await swarm.WaitForEndAsync("c", "a");
        Assert.All(facts.Activities, name => Assert.Equal(1, facts.AttemptsOf(name)));
        Assert.Equal(10, swarm.Executions().Count);
        Assert.Equal(("TimedOut", "OutOfMemory"), (facts.CodeOf("late"), facts.CodeOf("large")));
        Assert.Contains("exit code 7", (await ShowAsync("failed")).ToString(), StringComparison.Ordinal);
        Assert.Contains("1 of 4 elements failed", (await ShowAsync("map")).ToString(), StringComparison.Ordinal);
        Assert.Matches(@"^\*\*\*\n1\n[\d\n]+\[swarm: cut after 1000 bytes\]$", await LogAsync("ended"));
        Assert.Equal(
            ["0", "1", "my-input"], [await LogAsync("gpu"), await LogAsync("second"), await LogAsync("sandbox")]);
        JsonElement ended = await ShowAsync("ended");
        Assert.InRange(ended.GetProperty("writtenBytes").GetInt64(), 20_000, 100_000);
        long seconds = long.Parse(File.ReadAllText(home.File("ran")));
        Assert.InRange(ended.GetProperty("ranMicros").GetInt64(), 1, (seconds + 4) * 1_000_000);
        (await swarm.RunAsync("data", "get", "c/ended/out", "out")).AssertSuccess();
        Assert.Equal("input\n", File.ReadAllText(home.File("out")));

        Task<JsonElement> ShowAsync(string name) => swarm.JsonAsync("activity", "show", $"c/{name}");
        async Task<string> LogAsync(string name) => (await swarm.RunAsync("activity", "logs", $"c/{name}")).Output;
    }

    [RequiresTool("nats-server")]
    public async Task A_restart_checks_and_loads_the_configuration_and_only_a_stop_ends_the_program()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string file = swarm.Home.File("a.yaml", "cores: 1");
        (await swarm.RunAsync("agent", "start", "-d", "--name", "a", "--port", "0", "-c", file)).AssertSuccess();
        await swarm.DispatchAsync("a", "c", "--bash", "one", Waiting(swarm), "--bash", "two", Waiting(swarm));
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "one runs");

        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        string port = $"{((IPEndPoint)taken.LocalEndpoint).Port}";
        foreach ((string key, string value) in
            new[] { ("cores", "0"), ("plugins", "no"), ("fabric.root", "other"), ("broker.port", port) })
        {
            swarm.Home.File("a.yaml", $"{key}: {value}");
            CommandResult refused = await swarm.RunAsync("agent", "restart", "a");
            Assert.NotEqual(0, refused.ExitCode);
            Assert.Matches($"was not restarted: (?!swarm:).*(?i){key}", refused.Error);
        }

        Assert.Contains(
            $"port: bad: {port} is in use",
            (await swarm.RunAsync("agent", "doctor", "--name", "a", "--port", port, "-o", "table")).Error);
        string own = File.ReadAllText($"{swarm.Home.StateOf("a")}/port").Trim();
        Assert.Contains(
            $"{own} is in use, as it should be",
            (await swarm.RunAsync("agent", "doctor", "--name", "a", "--port", own, "-o", "json")).Output);

        swarm.Home.File("a.yaml", "cores: 2");
        (await swarm.RunAsync("agent", "restart", "a")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Count == 2, s_limit, "the new core is used");
        Assert.True(Processes.IsAlive(PidOf(swarm, "one")) && Processes.IsAlive(PidOf(swarm, "two")));

        CommandResult stopped = (await swarm.RunAsync("agent", "stop", "a", "--grace", "0")).AssertSuccess();
        Assert.Contains("stopping ends 2 running programs", stopped.Error, StringComparison.Ordinal);
        await Until.HoldsAsync(() => swarm.Home.ProcessIds().Count == 0, s_limit, "no process is left");
    }

    [RequiresTool("nats-server")]
    public async Task A_program_ends_with_its_keeper_its_attempt_or_the_stop_of_its_dead_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        string id = await swarm.DispatchAsync(
            "a", "c", "--bash", "one", Waiting(swarm), "--on", "b", "--bash", "two", Waiting(swarm), "--on", "b");
        await Until.HoldsAsync(() => swarm.Executions().Count == 2, s_limit, "both run");
        int first = PidOf(swarm, "one");
        string keepers = Path.Combine(swarm["b"].StateFolder, "keepers");
        Assert.Equal("700", Convert.ToString((int)File.GetUnixFileMode(keepers), 8));

        Signals.Kill(Assert.Single(Processes.Naming(keepers)));
        await Until.HoldsAsync(() => swarm.Executions().Count == 4, s_limit, "both run again");
        Assert.False(Processes.IsAlive(first));

        await swarm["b"].KillAsync();
        (await swarm.RunAsync("activity", "cancel", $"{id}/one")).AssertSuccess();
        await swarm["b"].StartAsync();
        await WaitForExitAsync(swarm, "one");

        await swarm["b"].KillAsync();
        Assert.True(Processes.IsAlive(PidOf(swarm, "two")));
        (await swarm.RunAsync("agent", "stop", "b")).AssertSuccess();
        Assert.False(Processes.IsAlive(PidOf(swarm, "two")));
        Assert.Equal(4, swarm.Executions().Count);
    }

    [RequiresTool("nats-server")]
    public async Task Outputs_that_were_stored_but_not_reported_are_not_computed_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        string script = $"{swarm.RecordExecution}; {swarm.WaitFor("gate")}; mkdir d; seq 99999 > d/z; sleep 0.1; "
            + "seq 99998 > d/a; chmod 750 d/z";
        string id = await swarm.DispatchAsync("a", "c", "--bash", "make", script, "--writes", "d");
        await swarm.WaitForRunsAsync("make", 1);
        Signals.Stop(swarm.Founder.BrokerProcessId);
        swarm.Open("gate");
        string list = Path.Combine(swarm.Founder.StateFolder, "data", ".swarm", "runs", id, "0.1", "kept.json");
        await Until.HoldsAsync(() => File.Exists(list), s_limit, "the outputs are stored");

        await swarm.Founder.KillAsync();
        Signals.Kill(swarm.Founder.BrokerProcessId);
        await swarm.Founder.StartAsync();

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        Assert.Single(swarm.Executions());
        (await swarm.RunAsync("data", "get", $"{id}/make/d", ".")).AssertSuccess();
        Assert.Equal("99999", File.ReadLines(swarm.Home.File("d/z")).Last());
        Assert.True(File.GetLastWriteTime(swarm.Home.File("d/z")) < File.GetLastWriteTime(swarm.Home.File("d/a")));
    }

    [RequiresTool("nats-server", "rsync", "bwrap")]
    public async Task A_waiting_result_survives_a_reboot_and_a_restart_refuses_to_end_a_plugins_work()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string plugin = swarm.Home.File("outside", """
            #!/bin/sh
            [ $1 != run ] || { echo started; sleep 300; }
            echo '{"description":"x","answers":["attach"]}'

            """);
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        TestAgent agent = await swarm.AddWithFlagsAsync("a", [], swarm.Home.File(
            "a.yaml", $"name: a\nplugins: [shell, {plugin}]\nexecution.sandboxShows: [{swarm.Home.Folder}]"));
        using Socket down = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        down.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string script = $"{swarm.RecordExecution}; echo > x";
        await swarm.DispatchAsync("a", "c", "--bash", "make", script, "--writes", $"rsync://{down.LocalEndPoint}/m/x");
        await swarm.WaitForRunsAsync("make", 1);
        using RecordSlot slot = new(Directory.GetFiles($"{agent.StateFolder}/data/.swarm/attempts").Single(), false);
        await Until.HoldsAsync(() => RunRecord.Read(slot)!.IsFlushed, s_limit, "the result waits");
        DateTimeOffset since = RunRecord.Read(slot)!.Wait.Since;

        await agent.KillAsync();
        int sections = MoveToAnotherBoot(slot);
        await agent.StartAsync();

        await Until.HoldsAsync(() => slot.Read().Count > sections, s_limit, "it waits again");
        Assert.Equal(since, RunRecord.Read(slot)!.Wait.Since);
        Assert.Single(swarm.Executions());

        await swarm.DispatchAsync("a", "d", "--bash", "job", "unheeded", "--by", "outside", "--with", "sandbox=yes");
        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("activity", "logs", "d/job")).Output == "started", s_limit, "it runs");
        Assert.Matches("not restarted: it would end 'job'", (await swarm.RunAsync("agent", "restart", "a")).Error);
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_that_cannot_reach_the_log_refuses_to_restart()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        (await swarm.RunAsync("agent", "stop", "a", "--with-broker")).AssertSuccess();
        await swarm["b"].WaitForLogAsync("to reach the broker failed");

        Assert.Matches("not restarted: it cannot reach the log", (await swarm.RunAsync("agent", "restart", "b")).Error);
        Assert.False(swarm["b"].HasExited);
    }

    [RequiresTool("nats-server")]
    public async Task A_program_that_a_stop_has_to_kill_is_not_awaited()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        string id = await swarm.DispatchAsync("a", "c", "--bash", "x", $"trap '' TERM; {Waiting(swarm)}", "--on", "b");
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "it runs");

        (await swarm.RunAsync("agent", "stop", "b", "--grace", "0")).AssertSuccess();

        await Until.HoldsAsync(async () => (await swarm.GetMembersAsync("a")).Count == 1, s_limit, "b is gone");
        Assert.Matches(@"(?m)^b +left", (await swarm.RunAsync("agent", "list", "--all", "--agent", "a")).Output);
        Assert.Matches(@"(?m)^x .* Queued", (await swarm.RunAsync("campaign", "show", id, "--agent", "a")).Output);
    }

    // Returns the number of the record's sections.
    private static int MoveToAnotherBoot(RecordSlot slot)
    {
        string boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        List<BinaryReader> sections = slot.Read();
        slot.Clear();
        foreach (string text in sections.Select(one => Encoding.Latin1.GetString(one.ReadBytes(1 << 16))))
        {
            string moved = text.Replace(boot, $"{Guid.Empty}", StringComparison.Ordinal);
            slot.Append(writer => writer.Write(Encoding.Latin1.GetBytes(moved)));
        }

        return sections.Count;
    }

    private static string Waiting(TestSwarm swarm) =>
        $"echo $SWARM_ACTIVITY $$ - >> {swarm.ExecutionLog}; exec sleep 300";

    private static int PidOf(TestSwarm swarm, string name) =>
        int.Parse(swarm.Executions().Select(line => line.Split(' ')).Last(words => words[0] == name)[1]);

    private static Task WaitForExitAsync(TestSwarm swarm, params string[] names) => Until.HoldsAsync(
        () => !names.Any(name => Processes.IsAlive(PidOf(swarm, name))), s_limit, "the programs have ended");
}
