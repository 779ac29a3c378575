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
            campaign.Bash($"hold-{sample}", """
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
    public async Task An_agent_sizes_by_the_input_doubles_after_a_kill_and_keeps_its_cache()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo", "--config", swarm.Home.File("solo.yaml", "{cores: 3, memoryMib: 4000}"));
        WriteSamples(swarm.Home.Folder);

        Assert.Equal(["1024", "1024", "1024"], await RunAsync(swarm, "shell", "", "s1", "s2", "s3"));
        string[] second = await RunAsync(swarm, "shell", "", "s4", "s5", "s6", "s1");

        Assert.InRange(int.Parse(second[0]), 32, 96);
        Assert.InRange(int.Parse(second[1]), 160, 256);
        Assert.InRange(int.Parse(second[2]), 128, 256);

        // The first sample has not run again.
        Assert.Equal("1024", second[3]);
        JsonElement saved = (await swarm.JsonAsync("campaign", "stats", "last")).GetProperty("automatic")[0];
        Assert.InRange(saved.GetProperty("tooSmall").GetInt32(), 1, 2);
        Assert.InRange(saved.GetProperty("savedMemoryPercent").GetInt32(), 60, 95);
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
        Assert.Matches("^(64|96)M 1:00$", second[0]);
        Assert.Matches("^(160|192|224|256)M 1:00$", second[1]);
        Assert.Matches("^(128|192|256)M 1:00$", second[2]);
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task A_watch_reports_an_attempt_that_is_far_outside_its_range_while_it_runs()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo");
        string[] usual = [.. Enumerable.Range(1, 5).SelectMany(i => new[] { "--bash", $"fit-{i}", "sleep 2" })];
        string id = await swarm.DispatchAsync("solo", ["fits", .. usual, "--bash", "fit-6", swarm.WaitFor("fitted")]);
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, "campaign", "watch", id);

        await terminal.WaitForTextAsync("'fit-6' has run for");
        swarm.Open("fitted");

        Assert.Equal(0, await terminal.WaitForExitAsync());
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
