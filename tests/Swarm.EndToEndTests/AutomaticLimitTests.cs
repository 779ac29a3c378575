using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Predictions size the attempts of a second run, also in a real Slurm, and show stragglers.</summary>
[Trait("Tier", "Full")]
public sealed class AutomaticLimitTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    // Each sample holds 1 MiB for each KiB of its input, times the number in it. The last line shows what it got.
    private const string Pipeline = """"
        using Swarm.Sdk;
        var campaign = new Campaign("samples");
        foreach (string sample in args[2..])
        {
            campaign.Step("hold", sample).Bash("""
                mib=$(($(stat -c %s in) / 1024 * $(head -n 1 in)))
                { head -c ${mib}M /dev/zero; sleep 3; } | tail -c ${mib}M >/dev/null
                echo $SWARM_MEMORY_MIB >out
                [ -z "${SLURM_JOB_ID:-}" ] || squeue -h -j $SLURM_JOB_ID -o '%m %l' >out
                """).Reads(new Input(args[1] + sample).As("in")).Writes("out").InStep("hold").By(args[0])
                .Needs(memory: "1 GiB").Within(TimeSpan.FromHours(1)).AutoSize().Repeatable();
        }

        await campaign.DispatchAsync();
        """";

    [RequiresTool("nats-server")]
    public async Task An_agent_sizes_by_the_input_gives_all_after_a_kill_and_keeps_its_cache()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo", "--config", swarm.Home.File("solo.yaml", "{cores: 3, memoryMib: 4000}"));
        WriteSamples(swarm.Home.Folder);

        Assert.Equal(["1024", "1024", "1024"], await RunAsync(swarm, "shell", "", "s1", "s2", "s3"));
        string[] second = await RunAsync(swarm, "shell", "", "s4", "s5", "s6", "s1");

        Assert.InRange(int.Parse(second[0]), 32, 96);
        Assert.InRange(int.Parse(second[1]), 140, 256);
        Assert.Equal("1024", second[2]);

        // The first sample has not run again.
        Assert.Equal("1024", second[3]);
        JsonElement saved = (await swarm.JsonAsync("campaign", "stats", "last")).GetProperty("automatic")[0];
        Assert.Equal(1, saved.GetProperty("tooSmall").GetInt32());
        Assert.InRange(saved.GetProperty("savedMemoryPercent").GetInt32(), 30, 80);
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Slurm_jobs_are_sized_by_inputs_that_only_staging_can_measure()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent login = await swarm.AddAsync("login", new AgentLaunchOptions(
            [],
            [new("SLURM_CONF", (await SharedSlurm.GetAsync()).Configuration)],
            ["--config", swarm.Home.File("login.yaml", "plugins: [slurm]")]));
        WriteSamples(Path.Combine(login.StateFolder, "data"));

        string[] first = await RunAsync(swarm, "slurm", "login://", "s1", "s2", "s3");
        string[] second = await RunAsync(swarm, "slurm", "login://", "s4", "s5", "s6");

        Assert.All(first, one => Assert.Equal("1G 1:00:00", one));
        Assert.All(second[..2], one => Assert.Matches("^[0-9]+M 1:00$", one));
        int[] mebibytes = Array.ConvertAll(second[..2], one => int.Parse(one.Split('M')[0]));
        Assert.InRange(mebibytes[0], 36, 96);
        Assert.InRange(mebibytes[1], 140, 256);
        Assert.Equal("1G 1:00:00", second[2]);
        JsonElement shown = await swarm.JsonAsync("activity", "show", "last/hold-s4");
        Assert.Equal(mebibytes[0] << 20, shown.GetProperty("automaticMemoryBytes").GetInt32());
        Assert.Matches(
            @"exceeded its automatic memory of \d+ MiB; running it again with the declared request""",
            (await swarm.JsonAsync("activity", "show", "last/hold-s6")).GetRawText());
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task An_open_campaign_sizes_its_functions_and_reports_a_straggler_while_it_runs()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo");
        string gate = swarm.Home.File("gate");
        swarm.Home.File("c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("fits");
            int[] first = await c.Step("fit", 1).Map([1, 2, 3, 4, 5], Fit).Needs(memory: "1 GiB").AutoSize();
            int last = await c.Step("fit", 2).Call(Fit, 6).Needs(memory: "1 GiB").AutoSize();
            File.WriteAllText("{{gate}}", $"{first.Max()} {last}");
            static int Fit(int i)
            {
                while (i == 6 && !File.Exists("{{gate}}")) Thread.Sleep(100);
                return int.Parse(Environment.GetEnvironmentVariable("SWARM_MEMORY_MIB")!);
            }
            """);
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, "campaign", "run", "c.cs");

        await terminal.WaitForTextAsync("has run for");
        await File.WriteAllTextAsync(gate, "");

        Assert.Equal(0, await terminal.WaitForExitAsync());
        Assert.Matches("^1024 [0-9]{2,3}$", await File.ReadAllTextAsync(gate));
    }

    // The last one needs five times what its size suggests.
    private static void WriteSamples(string folder)
    {
        foreach ((int i, int kibibytes) in new[] { 10, 40, 100, 20, 90, 22 }.Index())
        {
            File.WriteAllText($"{folder}/s{i + 1}", $"{(i == 5 ? 5 : 1)}\n".PadRight(kibibytes << 10));
        }
    }

    private static async Task<string[]> RunAsync(TestSwarm swarm, string plugin, string place, params string[] samples)
    {
        string results = swarm.Home.File($"results-{samples[0]}");
        string file = swarm.Home.File("c.cs", Pipeline);
        string[] run = ["campaign", "run", file, "--agent", swarm.Founder.Name, "--results", results];
        (await swarm.Home.RunAsync([.. run, "--", plugin, place, .. samples])).AssertSuccess();
        return [.. samples.Select(sample => File.ReadAllText($"{results}/hold-{sample}/out").Trim())];
    }
}
