using System.Text.Json;
using Swarm.EndToEndTests.Colleagues;
using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>A program that is interrupted, and continues its campaign without running any step again.</summary>
[Collection<ProgramCollection>]
public sealed class ContinuationTests(SoloSwarm solo, TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_killed_program_continues_by_the_printed_command_and_sees_the_same_order_and_files()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult killed = await RunAsync(swarm.Home, $$"""
            var gate = c.Approval("gate");
            Activity[] all = [Draw("late").After(gate), Draw("early")];
            var reads = all.Select(one => one.Output["n"].ReadTextAsync()).ToList();
            await foreach (Task<string> done in Task.WhenEach(reads))
            {
                Console.WriteLine($"= {all[reads.IndexOf(done)].Name} {(await done).Trim()}");
                if (done == reads[1] && !File.Exists("killed")) await ApproveAsync();
            }

            await c.Step("note").Call(log => File.AppendAllText(log, "note\n"), "{{swarm.ExecutionLog}}").WaitAsync();
            await all[0].Output["n"].DownloadAsync();
            if (!File.Exists("killed")) System.Diagnostics.Process.GetCurrentProcess().Kill();
            await Draw("last").WaitAsync();

            Activity Draw(string name) =>
                c.Step(name).Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}; echo $RANDOM$RANDOM > {Out("n")}");
            async Task ApproveAsync()
            {
                using SwarmClient client = SwarmClient.Connect();
                await client.ApproveAsync("last", "gate");
            }
            """, "--", "an argument");

        string id = IdOf(killed);
        killed.AssertEnded(ExitCode.Failed, $"run c.cs --id {id} -- 'an argument'", $"swarm campaign cancel {id}");
        JsonElement shown = await swarm.JsonAsync("campaign", "show", id);
        Assert.Equal("Absent", shown.GetProperty("program").GetString());
        Assert.Contains($"run c.cs --id {id} -- 'an", shown.GetProperty("waits")[0].GetProperty("remedy").GetString());
        Assert.Empty(Directory.GetFileSystemEntries(swarm.Home.StateOf(".awaited")));

        swarm.Open("killed");
        CommandResult continued = (await ContinueAsync(swarm.Home, killed.Error)).AssertSuccess();

        Assert.Equal(["early", "late"], LinesOf(killed).Select(line => line.Split(' ')[1]));
        Assert.Equal(LinesOf(killed), LinesOf(continued));
        Assert.Equal(["early", "late", "note", "last"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Async_methods_end_in_the_same_order_although_the_program_is_slow_to_start_them()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            Console.WriteLine($"= {c.Step("blocking").Call(() => 1).GetAsync().Result}");
            foreach (string thread in new[] { "main", "pool" })
            {
                var early = c.Step("early", thread).Call(() => "early");
                var late = c.Step("late", thread).Call(_ => "late", early);
                await Task.WhenAll(new[] { late, early }.Select(async future =>
                {
                    for (var watch = System.Diagnostics.Stopwatch.StartNew(); watch.ElapsedMilliseconds < 200;) { }
                    Console.WriteLine($"= {await future}");
                }));
                await Task.Yield();
            }
            """;

        CommandResult first = (await RunAsync(swarm.Home, Body)).AssertSuccess();
        CommandResult again = (await RunAsync(swarm.Home, Body, "--id", IdOf(first))).AssertSuccess();

        Assert.Equal(["= 1", "= early", "= late", "= early", "= late"], LinesOf(first));
        Assert.Equal(LinesOf(first), LinesOf(again));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task After_an_interrupt_every_view_says_how_to_continue_and_another_path_is_stopped()
    {
        TestSwarm swarm = await solo.UseAsync();
        string loop = Loop(swarm.Home, "interrupted");
        CommandResult interrupted = await InterruptAsync(swarm.Home, loop);
        (string id, string command) = (IdOf(interrupted), $"swarm campaign run c.cs --id {IdOf(interrupted)}");

        interrupted.AssertEnded(ExitCode.Interrupted, command);
        Assert.Matches($"{id[..12]}.*Program absent", (await swarm.RunAsync("campaign", "list")).Output);
        Assert.Contains(command, (await swarm.RunAsync("campaign", "show", id)).Output);
        Assert.Contains(command, (await swarm.RunAsync("campaign", "analyze", id)).Output);
        Assert.Contains($"steer ({id}): its program is not running", (await swarm.RunAsync("status")).Output);
        await using ChildProgram watch = swarm.Home.Start(["campaign", "watch", id]);
        await Until.HoldsAsync(() => watch.Error.Any(line => line.EndsWith(command)), Limit, "the watch says so");

        swarm.Open("interrupted");
        (await RunAsync(swarm.Home, loop.Replace("echo {round}", "echo {round * round * round}"), "--id", id))
            .AssertEnded(ExitCode.Usage, "its step 'measure-2' (c.cs:6) has another command", command);
        (await RunAsync(swarm.Home, loop.Replace("\"measure\", round", "\"measure\", round * round"), "--id", id))
            .AssertEnded(ExitCode.Usage, "it adds 'measure-4' (c.cs:6) in place of 'measure-2'");
        Assert.Equal(3, swarm.Executions().Count);

        Write(swarm.Home, loop);
        AssertWhole(swarm.Home, await ContinueAsync(swarm.Home, interrupted.Error));
        (await watch.WaitAsync(Limit)).AssertSuccess();
        AssertWhole(swarm.Home, await ContinueAsync(swarm.Home, interrupted.Error));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task After_an_edit_a_resumed_campaign_reuses_the_unchanged_steps_and_can_be_continued_too()
    {
        TestSwarm swarm = await solo.UseAsync();
        string loop = Loop(swarm.Home, "edited");
        string id = IdOf(await InterruptAsync(swarm.Home, loop, "--cancel-on-exit"));

        loop = loop.Replace("echo {round}", "echo {(round == 1 ? 10 : round)}");
        CommandResult resumed = await InterruptAsync(swarm.Home, loop, "--resume", id);
        swarm.Open("edited");
        CommandResult continued = await ContinueAsync(swarm.Home, resumed.Error);

        Assert.Equal("= sum 19", LinesOf(continued.AssertSuccess())[^1]);
        Assert.Equal([0, 1, 2, 1, 3, 4], swarm.Executions().Select(line => line[^1] - '0'));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Of_two_runs_at_once_the_later_has_the_campaign_and_keeps_its_files()
    {
        TestSwarm swarm = await solo.UseAsync();
        Write(swarm.Home, Loop(swarm.Home, "first").Replace("first\")", "first\" + args[0])"));
        await using ChildProgram one = swarm.Home.Start(["campaign", "run", "c.cs", "--id", "twice", "--", "-one"]);
        await WaitForLineAsync(one, "= paused");
        int appends = await AppendsAsync();
        await using ChildProgram other = swarm.Home.Start(["campaign", "run", "c.cs", "--id", "twice", "--", "-other"]);
        await WaitForLineAsync(other, "= paused");
        await Until.HoldsAsync(async () => await AppendsAsync() > appends, Limit, "the later run has taken over");

        swarm.Open("first-one");
        (await one.WaitAsync(Limit)).AssertEnded(ExitCode.Usage, "another run of its program");
        Assert.Equal("Running", $"{(await swarm.JsonAsync("campaign", "show", "twice")).GetProperty("program")}");
        swarm.Open("first-other");

        AssertWhole(swarm.Home, await other.WaitAsync(Limit));

        async Task<int> AppendsAsync() => (await swarm.Queries.QueryAsync(
            "solo",
            (client, token) => new Sdk.Wire.ProgramClient(client, Model.CampaignId.Parse("twice"))
                .ReadAsync(onlyState: true, token)))!.Appends;
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_program_goes_on_when_its_agent_is_killed_and_started_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        Write(swarm.Home, Loop(swarm.Home, "down"));
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs"]);
        await WaitForLineAsync(run, "= paused");

        await swarm["a"].KillAsync();
        swarm.Open("down");
        await WaitForLineAsync(run, "= goes on");
        await swarm["a"].StartAsync();

        AssertWhole(swarm.Home, await run.WaitAsync(Limit));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_local_agent_stops_after_an_interrupt_and_the_printed_command_starts_it_again()
    {
        await using TestHome home = new();
        CommandResult interrupted = await InterruptAsync(home, Loop(home, "gate"), "--local");

        Assert.Empty(home.ProcessIds());
        home.File("gate", "");
        AssertWhole(home, await ContinueAsync(home, interrupted.Error));
        Assert.Empty(home.ProcessIds());
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    [Trait("Tier", "Full")]
    public async Task A_colleague_continues_their_own_campaign_and_no_other()
    {
        await using SharedFacility facility = await SharedFacility.StartAsync("bob");
        TestHome ann = facility["ann"];
        string loop = Loop(ann, "gate").Replace(">> {log}", "");
        CommandResult interrupted = await InterruptAsync(ann, loop);

        (await RunAsync(facility["bob"], loop, "--id", IdOf(interrupted))).AssertEnded(ExitCode.NotAllowed, "ann");
        ann.File("gate", "");

        Assert.Equal("= sum 10", LinesOf((await ContinueAsync(ann, interrupted.Error)).AssertSuccess())[^1]);
    }

    // Five rounds, which pause after the third until a file exists. The sum is read from all downloads at the end.
    private static string Loop(TestHome home, string gate) => $$"""
        (List<FileInfo> files, string log) = ([], "{{home.File("witness")}}");
        for (int round = 0; round < 5; round++)
        {
            var step = c.Step("measure", round).Bash($"echo {round} > {Out("n")}; echo $SWARM_ACTIVITY >> {log}");
            files.Add(await step.Output.DownloadAsync());
            if (round != 2) continue;
            Console.WriteLine("= paused");
            while (!File.Exists("{{gate}}")) await Task.Delay(50);
            Console.WriteLine("= goes on");
        }

        Console.WriteLine($"= sum {files.Sum(file => int.Parse(File.ReadAllText(file.FullName)))}");
        """;

    private static async Task<CommandResult> InterruptAsync(TestHome home, string body, params string[] flags)
    {
        Write(home, body);

        // A test run in the background of a shell ignores SIGINT, and so would the command.
        await using ChildProgram run = home.Start(
            new AgentLaunchOptions(["env", "--default-signal=INT"], [], []), ["campaign", "run", "c.cs", .. flags]);
        await WaitForLineAsync(run, "= paused");
        Signals.Interrupt(run.ProcessId);
        return await run.WaitAsync(Limit);
    }

    private static void AssertWhole(TestHome home, CommandResult run)
    {
        Assert.Equal("= sum 10", LinesOf(run.AssertSuccess())[^1]);
        Assert.Equal(Enumerable.Range(0, 5).Select(i => $"measure-{i}"), File.ReadAllLines(home.File("witness")));
    }
}
