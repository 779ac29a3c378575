using System.Runtime.InteropServices;
using Swarm.IntegrationTests.Environments;
using Swarm.IntegrationTests.Execution;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>A service runs wherever a step does.</summary>
[Trait("Tier", "Full")]
public sealed class ServicePlaceTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncDisposable
{
    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);

    public ValueTask DisposeAsync() => _swarm.DisposeAsync();

    [RequiresTool("nats-server", "python3")]
    [Trait("Run", "CI")]
    public async Task On_a_worker_that_copies_files_it_outlives_its_agent_and_gets_no_kept_data()
    {
        TestAgent agent = await _swarm.AddAsync("a", new AgentLaunchOptions([], [], ["--set", "workers.only=true"]));
        (await _swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            _swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--copy"]);
        ServiceTests.WriteCounter(_swarm);
        string go = _swarm.Home.File("go");
        Task<CommandResult> run = RunAsync(_swarm.Home, $$"""
            var counter = c.Service("counter").Python("counter.py:Counter", 1);
            var sums = c.Service("sums").Create(() => new List<double>()).Replayable();
            var large = c.Step("large").Call(sums, _ => Enumerable.Repeat(1.0, 1_000_000).ToArray()).ReadOnly();
            await c.Step("sum").Call(sums, (it, all) => { it.Add(all.Sum()); return 0; }, large);
            await c.Step("wait").Call(counter, "wait", "{{go}}").AtMostOnce();
            var hang = c.Step("hang").Call(sums, _ => Thread.Sleep(Timeout.Infinite));
            try { await hang.Within(TimeSpan.FromSeconds(1)); }
            catch (StepException e) { Console.WriteLine($"= {e.Code}"); }
            var where = c.Step("where").Call(sums, it => $"{it.Sum()} {Environment.CurrentDirectory}");
            Console.WriteLine($"= {await c.Step("total").Call<int>(counter, "total")} {await where}");
            try { await c.Step("kept").Call(counter, "add", 1).StayAtSite(); }
            catch (StepException e) { Console.WriteLine($"= {e.Message.Contains("keptData")}"); }
            """);
        await Until.HoldsAsync(() => run.IsCompleted || _swarm.Executions().Contains("waiting"), Limit, "it runs");

        await agent.KillAsync();
        File.WriteAllText(go, "");
        await agent.StartAsync();

        Assert.Collection(
            LinesOf((await run).AssertSuccess()),
            line => Assert.Equal("= TimedOut", line),
            line => Assert.StartsWith($"= 2 1000000 {_swarm.Home.File("scratch")}/", line),
            line => Assert.Equal("= True", line));
        Assert.Equal(["made", "waiting"], _swarm.Executions());
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_worker_that_returns_after_its_lease_delivers_the_measurement()
    {
        await _swarm.AddAsync("a", "--set", "workers.only=true", "--set", "workers.timeout=6s");
        (await _swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            _swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--copy"]);
        ServiceTests.WriteCounter(_swarm);
        string go = _swarm.Home.File("go");
        Task<CommandResult> run = RunAsync(_swarm.Home, $$"""
            var scope = c.Service("scope").Python("counter.py:Counter", 1).Stateless()
                .Configure(a => a.Lease(TimeSpan.FromSeconds(2)));
            await c.Step("wait").Call(scope, "wait", "{{go}}").AtMostOnce();
            """);
        await Until.HoldsAsync(() => run.IsCompleted || _swarm.Executions().Contains("waiting"), Limit, "it runs");

        Signals.Stop(worker.ProcessId);
        File.WriteAllText(go, "");
        await Until.HoldsAsync(
            async () => (await _swarm.RunAsync("activity", "show", "last/scope")).Output.Contains("return in time"),
            Limit,
            "the lease has ended");
        Signals.Continue(worker.ProcessId);

        (await run).AssertSuccess();
        Assert.Equal(["made", "waiting"], _swarm.Executions());
    }

    [RequiresTool("nats-server", "python3", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task In_a_Slurm_job_it_is_rebuilt_in_the_next_job()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await _swarm.AddAsync("login", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        (await _swarm.RunAsync("worker", "add", "cpu")).AssertSuccess();
        ServiceTests.WriteCounter(_swarm);
        string go = _swarm.Home.File("go");
        Task<CommandResult> run = RunAsync(_swarm.Home, $$"""
            var counter = c.Service("counter").Python("counter.py:Counter", 1).Replayable().On("group:cpu");
            for (int i = 0; i < 50; i++) c.Step("add", i).Call(counter, "add", 2);
            c.Step("wait").Call(counter, "wait", "{{go}}");
            Console.WriteLine($"= {await c.Step("total").Call<int>(counter, "total")}");
            """);
        await Until.HoldsAsync(() => run.IsCompleted || _swarm.Executions().Contains("waiting"), Limit, "it runs");

        await cluster.RunAsync("scancel", "--me");
        await Until.HoldsAsync(() => run.IsCompleted || _swarm.Executions().Count == 4, Limit, "it runs again");
        File.WriteAllText(go, "");

        Assert.Equal(["= 102"], LinesOf((await run).AssertSuccess()));
        Assert.Equal(["made", "waiting", "made", "waiting"], _swarm.Executions());
    }

    [RequiresTool("nats-server", "micromamba", "bzip2")]
    public async Task It_has_its_conda_packages_and_keeps_its_GPU_until_it_is_disposed()
    {
        using TempFolder folder = new();
        CondaChannel channel = new(folder);
        channel.AddPackage("1.0");
        await _swarm.AddAsync("a", "--config", _swarm.Home.File("a.yaml", $$"""
            gpus: 1
            execution:
              conda: {program: {{channel.WriteTool("micromamba")}}, channels: ['{{channel.Url}}']}
            """));

        CommandResult run = await RunAsync(_swarm.Home, """
            foreach (string name in new[] { "BEAM", "CUDA_VISIBLE_DEVICES" })
            {
                await using var model = c.Service("model", name).Create(() => new object())
                    .Conda("beam").Needs(gpus: 1);
                var value = c.Step("read", name).Call(model, (_, one) => Environment.GetEnvironmentVariable(one), name);
                Console.WriteLine($"= {await value}");
            }
            """);

        Assert.Equal(["= 7", "= 0"], LinesOf(run.AssertSuccess()));
    }

    [RequiresTool("nats-server", "apptainer", AsOrdinaryUser = true)]
    public async Task In_a_container_a_time_limit_ends_it()
    {
        string settings = $"execution: {{containers: [{RequiresToolAttribute.Find("apptainer")}]}}";
        await _swarm.AddAsync("a", "--config", _swarm.Home.File("a.yaml", settings));
        await using ChildProgram make = ChildProgram.Start(
            ["sh", "-ec", FunctionPlaceTests.Image, RuntimeEnvironment.GetRuntimeDirectory()],
            _swarm.Home.Variables,
            _swarm.Home.Folder);
        (await make.WaitAsync(Limit)).AssertSuccess();

        CommandResult run = await RunAsync(_swarm.Home, """
            var list = c.Service("list").Create(() => new List<bool>()).Replayable()
                .Configure(a => a.Container("image.tar"));
            c.Step("look").Call(list, it => it.Add(File.Exists("/bin/ls")));
            var hang = c.Step("hang").Call(list, _ => Thread.Sleep(Timeout.Infinite));
            try { await hang.Within(TimeSpan.FromSeconds(1)); }
            catch (StepException e) { Console.WriteLine($"= {e.Code}"); }
            Console.WriteLine($"= {await c.Step("seen").Call(list, it => it.Single())}");
            """);

        Assert.Equal(["= TimedOut", "= False"], LinesOf(run.AssertSuccess()));
    }
}
