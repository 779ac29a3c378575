using System.IO.Compression;
using Swarm.EndToEndTests.Colleagues;
using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A program that awaits its steps, after <c>--detach</c> or a trigger has handed it to the swarm.</summary>
[Trait("Tier", "Full")]
public sealed class DetachedProgramTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Program = "campaign-program";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task It_continues_with_its_files_after_its_host_its_process_and_a_drain_and_no_step_runs_twice()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", "--set", "cores=1");
        AgentLaunchOptions host = new([], [], ["--set", "tags.0=host"]);
        await swarm.AddAsync("b", host);
        await swarm.WaitForCommonViewAsync("a", "b");
        swarm.Home.Script("job/measure.sh", $"{swarm.RecordExecution}; echo $(( $1 * 2 )) > \"$2\"");
        swarm.Home.File("job/offset.txt", "100");
        swarm.Home.File("start.txt", "1");
        swarm.Home.File("job/c.cs", $$"""
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("loop") { Detached = new() { On = "tag:host" } };
            File.WriteAllText("{{swarm.Home.File("pid")}}", $"{Environment.ProcessId}");
            int value = await c.Step("first").Call(x => x, int.Parse(File.ReadAllText(args[0]))).On("a");
            File.WriteAllText("job/offset.txt", "200");
            var offset = new FileInfo("job/offset.txt");
            for (int round = 0; round < 4; round++)
            {
                var gate = c.Step("gate", round)
                    .Bash($"until [ -e {{swarm.Home.Folder}}/gate{round} ]; do sleep 0.05; done");
                var image = c.Step("measure", round).Run("./measure.sh", value, Out("image"))
                    .After(gate.On("a")).On("a");
                value = int.Parse(await image.Output["image"].ReadTextAsync());
            }
            var last = c.Step("last").Call(x => x + int.Parse(File.ReadAllText(offset.FullName)), value);
            Console.WriteLine($"= {await last}");
            """);

        CommandResult detached =
            (await swarm.RunAsync("campaign", "run", "--detach", "job/c.cs", "start.txt")).AssertSuccess();
        string id = detached.Output.Trim();
        Assert.Matches(@"with 3 file\(s\) of yours(.|\n)*secrets +none", detached.Error);
        Directory.Delete(swarm.Home.File("job"), recursive: true);

        // The program outlives its agent, and must not add steps beside its successor.
        await PassAsync(0);
        await swarm.AddAsync("c", host);
        await swarm["b"].KillAsync();
        await WaitForAttemptAsync(2);
        await PassAsync(1);
        System.Diagnostics.Process.GetProcessById(int.Parse(File.ReadAllText(swarm.Home.File("pid")))).Kill();
        await WaitForAttemptAsync(3);
        await PassAsync(2);
        await swarm["b"].StartAsync();
        (await swarm.RunAsync("agent", "drain", "c")).AssertSuccess();
        await WaitForAttemptAsync(4);
        swarm.Open("gate3");

        CampaignJson end = await swarm.WaitForEndAsync(id, "a");
        Assert.Equal(("Completed", "b"), (end.State, end.AgentOf(Program)));
        Assert.Equal([.. Enumerable.Range(0, 4).Select(round => $"measure-{round} 1 a")], swarm.Executions());
        Assert.Contains("= 216", (await swarm.RunAsync("activity", "logs", id, Program)).AssertSuccess().Output);

        async Task PassAsync(int round)
        {
            swarm.Open($"gate{round}");
            await swarm.Queries.FollowAsync(id, "a", s_limit, change => change.Activity != $"gate-{round + 1}");
        }

        Task WaitForAttemptAsync(int attempt) => swarm.Queries.FollowAsync(
            id, "a", s_limit, change => (change.Activity, change.Attempt) != (Program, attempt)
                || change.State is not (Model.ActivityState.StagingIn or Model.ActivityState.Running));
    }

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task In_a_sandbox_it_reaches_only_its_campaign_and_stays_within_its_bounds()
    {
        await using SharedFacility facility = await SharedFacility.StartAsync();
        TestHome ann = facility["ann"];
        facility.Write("open/table", "public");
        facility.Write("other/table", "public too");
        (await ann.RunAsync(["campaign", "run", "--id", "earlier", .. SharedFacility.Job("echo x")])).AssertSuccess();
        ann.File("job/c.cs", """
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("bounds") { Detached = new() { Data = ["store://open"] } };
            c.Detached = args[0] == "early" ? c.Detached with { Plugins = ["shell"] } : c.Detached;
            Input earlier = Campaign.OutputOf("earlier", "work", "out");
            Console.WriteLine($"= {(await c.Step("large").Call(() => new string('x', 5000))).Length}");
            using SwarmClient client = SwarmClient.Connect();
            foreach (Func<Task> other in new Func<Task>[]
            {
                () => client.ShowCampaignAsync("earlier"), () => client.LocateAsync("earlier/work/out"),
                () => client.LocateAsync("store://open/table"), () => client.CancelCampaignAsync("earlier", ""),
            })
            {
                try { await other(); Console.WriteLine("= allowed"); }
                catch (Swarm.Model.SwarmException refusal) { Console.WriteLine($"= {refusal.Code}"); }
            }
            Activity Copy(string from) =>
                c.Step("copy", from).Bash($"cat {new Input($"store://{from}/table")} {earlier} > {Out("t")}");
            Console.WriteLine($"= {await Copy("open").Output["t"].ReadTextAsync()}");
            await (args[0] == "data" ? Copy("other") : c.Step("secret").Bash($"true").Secret(args[0])).WaitAsync();
            """);

        (await ann.RunAsync("campaign", "run", "--detach", "job/c.cs", "early"))
            .AssertRefused(ExitCode.Usage, "add it to Plugins");
        foreach ((string excess, string remedy) in new[] { ("data", "to Data"), ("secret", "to Secrets") })
        {
            (await ann.RunAsync("campaign", "run", "--detach", "--id", excess, "job/c.cs", excess)).AssertSuccess();
            CommandResult watched = await ann.RunAsync("campaign", "watch", excess);
            Assert.Equal(ExitCode.Failed, watched.ExitCode);
            Assert.Contains(remedy, watched.Output + watched.Error);
            CommandResult log = await ann.RunAsync("activity", "logs", excess, Program);
            Assert.Equal(
                ["= 5000", .. Enumerable.Repeat("= NotAllowed", 3), "= PeerRefused", "= publicx"],
                FunctionRuns.LinesOf(log));
        }
    }

    [RequiresTool("nats-server", "dotnet")]
    public async Task An_interrupted_program_with_a_package_and_a_time_zone_is_handed_over_with_its_id()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        TestHome home = swarm.Home;
        Directory.CreateDirectory(home.File("package/lib/net11.0"));
        Directory.CreateDirectory(home.File("feed"));
        File.Copy(typeof(Assert).Assembly.Location, home.File("package/lib/net11.0/xunit.v3.assert.dll"));
        home.File("package/checks.nuspec", """
            <package><metadata>
              <id>Checks</id><version>1.0.0</version><authors>Swarm</authors><description>A library.</description>
            </metadata></package>
            """);
        await ZipFile.CreateFromDirectoryAsync(home.File("package"), home.File("feed/checks.1.0.0.nupkg"));
        home.File("nuget.config", """
            <configuration>
              <packageSources><clear /><add key="feed" value="feed" /></packageSources>
              <packageSourceMapping><clear /></packageSourceMapping>
            </configuration>
            """);
        home.File("job/c.cs", $$"""
            #:package Checks@1.0.0
            #:property RestorePackagesPath={{home.File("restored")}}
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("later");
            int one = await c.Step("one").Call(x => Xunit.Assert.Single(x), new[] { 7 });
            var made = c.Step("made").Bash($"{{swarm.RecordExecution.Replace("\"", "\\\"")}}; echo 35 > {Out("x")}");
            FileInfo copy = await made.Output["x"].DownloadAsync();
            int sum = await c.Step("sum").Call(x => x + int.Parse(File.ReadAllText(copy.FullName)), one);
            await c.Step("gate").Bash($"until [ -e {{home.File("gate")}} ]; do sleep 0.05; done").WaitAsync();
            Console.WriteLine($"= {sum} {await c.Step("zone").Call(() => TimeZoneInfo.Local.BaseUtcOffset)}");
            """);
        string[] run = ["campaign", "run", "job/c.cs", "--agent", "a", "--id", "later"];
        KeyValuePair<string, string?> zone = new("TZ", "Asia/Kolkata");
        await using (ChildProgram first = home.Start(run, zone))
        {
            await swarm.Queries.WaitUntilKnownAsync("later", "a", s_limit);
            await swarm.Queries.FollowAsync("later", "a", s_limit, change => change.Activity != "gate");
            Signals.Interrupt(first.ProcessId);
            await first.WaitAsync(s_limit);
        }

        for (int times = 0; times < 2; times++)
        {
            await using ChildProgram second = home.Start([.. run, "--detach"], zone);
            (await second.WaitAsync(s_limit)).AssertSuccess();
        }

        await using ChildProgram third = home.Start(run, zone);
        Assert.Contains("has its program in the swarm", (await third.WaitAsync(s_limit)).Error);
        swarm.Open("gate");
        CampaignJson end = await swarm.WaitForEndAsync("later", "a");
        Assert.Equal(("Completed", ""), (end.State, end.RootCause));
        Assert.Contains("= 42 05:30:00", (await swarm.RunAsync("activity", "logs", "later", Program)).Output);
        Assert.Single(swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task It_has_a_lost_value_computed_again_and_waits_for_an_agent_that_is_away()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("job/c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("lost") { Detached = new() { On = "a" } };
            var large = c.Step("large").Map(Enumerable.Range(0, 24), Large);
            await c.Step("gate").Bash($"until [ -e {{swarm.Home.File("gate")}} ]; do sleep 0.05; done")
                .On("a").WaitAsync();
            Console.WriteLine($"= {(await large).Sum(text => text.Length)}");
            await c.Step("there").Call(() => 1).On("b");
            static string Large(int i)
            {
                File.AppendAllText("{{swarm.ExecutionLog}}" + Environment.GetEnvironmentVariable("SWARM_AGENT"), "x");
                while (!File.Exists("{{swarm.ExecutionLog}}b")) Thread.Sleep(50);
                return new string((char)('a' + i), 3000);
            }
            """);
        string id = (await swarm.RunAsync("campaign", "run", "--detach", "job/c.cs")).AssertSuccess().Output.Trim();
        int completed = 0;
        await swarm.Queries.FollowAsync(
            id, "a", s_limit, change => change.State != Model.ActivityState.Completed || ++completed < 24);

        await swarm["b"].KillAsync();
        await swarm.WaitForViewAsync("a", "a");
        swarm.Open("gate");
        await swarm.Queries.FollowAsync(id, "a", s_limit, change => change.Activity != "there");
        await swarm["b"].StartAsync();

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        CommandResult log = await swarm.RunAsync("activity", "logs", id, Program);
        Assert.Contains("= 72000", log.Output);
        Assert.Contains("so it is computed again", log.Output + log.Error);
    }

    [RequiresTool("nats-server")]
    public async Task A_trigger_runs_it_for_each_file_and_what_cannot_be_honoured_is_refused()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm.Founder.StateFolder, "data", "in")).FullName;
        swarm.Home.File("job/c.cs", $$"""
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("frames") { Detached = new() { On = args.FirstOrDefault() } };
            string size = await c.Step("size").Bash($"wc -c < {Trigger.File} > {Out("n")}").Output["n"].ReadTextAsync();
            if (int.Parse(size) > 3) { c.Step("keep").Bash($"cat {Trigger.File} >> {{swarm.ExecutionLog}}"); }
            """);
        await swarm.AddAsync("strict", "--set", "execution.refuseGenerated=true");
        await swarm.WaitForCommonViewAsync("scope", "strict");
        string[] add = ["trigger", "add", "frames", "job/c.cs", "--watch", "scope://in", "--settle", "100ms"];
        (await swarm.RunAsync("campaign", "run", "--detach", "job/c.cs")).AssertRefused(ExitCode.Usage, "trigger add");
        (await swarm.RunAsync("trigger", "add", "t", "job/c.cs", "--cron", "@daily"))
            .AssertRefused(ExitCode.Usage, "--watch");
        (await swarm.RunAsync([.. add, "strict"])).AssertRefused(ExitCode.NotFound, "refuses generated work");
        swarm.Home.File("job/strict.cs", """
            await new Swarm.Sdk.Campaign("strict").Step("first").Bash($"true").On("strict").WaitAsync();
            """);
        (await swarm.RunAsync("campaign", "run", "--detach", "job/strict.cs"))
            .AssertRefused(ExitCode.NotFound, "execution.refuseGenerated");

        string added = (await swarm.RunAsync(add)).AssertSuccess().Error;
        Assert.Contains("The swarm runs the program", added);
        Assert.Contains("do not run on 'strict'", added);
        File.WriteAllText(Path.Combine(folder, "small"), "no");
        File.WriteAllText(Path.Combine(folder, "large"), "kept\n");

        await Until.HoldsAsync(
            async () => (await swarm.JsonAsync("campaign", "list")).EnumerateArray()
                .Count(one => one.GetProperty("state").GetString() == "Completed") == 2,
            s_limit,
            "both campaigns have completed");
        Assert.Equal(["kept"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task A_folder_that_is_too_large_is_refused_and_the_files_that_the_program_writes_are_results()
    {
        await using TestHome home = new();
        for (int i = 0; i <= 1000; i++)
        {
            home.File($"job/raw/{i}", "");
        }

        home.File("job/c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("plot") { Detached = new() { Files = args.Length > 0 ? args : null } };
            File.WriteAllText("plot.svg", $"{await c.Step("one").Call(() => 1)} {File.Exists("job/raw/7")}");
            File.AppendAllText("job/raw/6", "changed");
            File.WriteAllText(".hidden", "");
            File.WriteAllText("../outside.txt", "");
            _ = (Environment.GetEnvironmentVariable("MODE"), File.Exists("{{home.File("job/raw/8")}}"));
            await (await c.DispatchAsync()).Completion;
            """);
        string[] run = ["campaign", "run", "--local", "--detach", "job/c.cs"];

        (await home.RunAsync(run)).AssertRefused(ExitCode.Usage, "c.Detached = new() { Files");
        (await home.RunAsync([.. run, "missing"])).AssertRefused(ExitCode.Usage, "does not exist");
        await using ChildProgram handing = home.Start([.. run, "raw/7"], KeyValuePair.Create("MODE", (string?)"fast"));
        (await handing.WaitAsync(s_limit)).AssertRefused(ExitCode.Usage, "reads the variable MODE, but");
        CommandResult handed = (await home.RunAsync([.. run, "raw/7", "raw/6"])).AssertSuccess();
        Assert.Matches("may open '[^']*raw/8'", handed.Error);

        CommandResult end = (await home.RunAsync("campaign", "watch", "last", "--local")).AssertSuccess();
        Assert.Matches(": '[^']*outside.txt'. To keep a file, write it inside", end.Output + end.Error);
        (await home.RunAsync("data", "get", "last", "out", "--local")).AssertSuccess();
        Assert.Equal([$"{Program}/job/raw/6", $"{Program}/plot.svg"], Steering.Programs.ResultsIn(home.File("out")));
        Assert.Equal("1 True", File.ReadAllText(home.File($"out/{Program}/plot.svg")));
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Its_later_steps_may_use_what_they_could_while_it_was_attached()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "edge");
        TestHome home = swarm.Home;
        home.Script("bin/conda", """[ "$1 $3" = "run -p" ] && export LAB=$4 && shift 4 && exec "$@" """);
        home.Script("venv/bin/tool", "echo tool");
        home.File("hpc/raw/1.txt", "raw\n");
        home.File("tables/late.txt", "late\n");
        home.File("site/env.yaml", "dependencies: []");
        home.File("site/profile.yaml", "unused:\n  conda: env.yaml\n");
        string[] flags =
        [
            "--set", "plugins=slurm,transfer", "--set", $"fabric.root={home.File("hpc")}",
            "--set", $"execution.conda.program={home.File("bin/conda")}",
        ];
        await swarm.AddAsync("head", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], flags));
        await swarm.WaitForCommonViewAsync("edge", "head");
        home.File("job/c.cs", $$"""
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("later");
            int n = await c.Step("first").Call(() => 1);
            Console.WriteLine($"= {File.Exists("site/env.yaml")}");
            var late = new UserFile("tables/late.txt");
            c.Step("conda").Bash($"(echo $LAB; cat {new Input($"head://raw/{n}.txt")} {late}) > {Result("conda")}")
                .By("slurm").With("conda", "/envs/lab");
            c.Step("venv").Bash($"tool > {Result("venv")}").By("slurm").With("venv", "{{home.File("venv")}}");
            if (n == 2) { c.Step("secret").Bash($"true").Secret("token"); }
            """);

        CommandResult handed = await swarm.RunAsync(
            "campaign", "run", "--detach", "job/c.cs", "--id", "later", "--profile", "site/profile.yaml",
            "--agent", "edge");

        Assert.Matches(@"all built-in ones\n.*\n +data +head://raw\n +secrets +token", handed.AssertSuccess().Error);
        CampaignJson end = await swarm.WaitForEndAsync("later", "edge");
        Assert.Equal(("Completed", ""), (end.State, end.RootCause));
        Assert.Contains("= True", (await swarm.RunAsync("activity", "logs", "later", Program)).Output);
        (await swarm.RunAsync("data", "get", "later", "out")).AssertSuccess();
        Assert.Equal("/envs/lab\nraw\nlate\n", File.ReadAllText(home.File("out/conda")));
        Assert.Equal("tool\n", File.ReadAllText(home.File("out/venv")));
    }
}
