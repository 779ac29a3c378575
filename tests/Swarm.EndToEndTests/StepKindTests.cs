using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Steps in Bash, Python and a program pass files to each other, on an agent and as batch jobs.</summary>
[Trait("Tier", "Full")]
public sealed class StepKindTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Source = """
        using Swarm.Sdk;
        using static Swarm.Sdk.StepFile;

        var c = new Campaign("kinds");
        var list = c.Step("list").Run("printf", "%s\\n", "b; $(c)", "a").Stdout(Out("list"));
        var each = c.ForEachLine("each", list.Output["list"], (body, line) =>
            body.Step("shout").Python("shout.py", line, Out("loud"))).InOrder();
        var all = c.Step("all").Bash($"cat {each}/*/loud > {Out("all")}");
        var broken = c.Step("broken").Run("./broken.sh", Out("never")).Stderr(Log("broken.log"));
        c.Step("sort").Run("sort", "-o", Result("sorted.txt"), new[] { broken, all }.Survivors());
        await c.DispatchAsync();
        """;

    [RequiresTool("nats-server", "python3", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task They_give_the_same_results_with_a_profile_for_Slurm()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        swarm.Home.File("campaign.cs", Source);
        swarm.Home.File("loud.py", """
            import os
            def shout(text): return text.upper() + (" in a job" if "SLURM_JOB_ID" in os.environ else "")
            """);
        swarm.Home.File("shout.py", "import sys, loud\nprint(loud.shout(sys.argv[1]), file=open(sys.argv[2], 'w'))");
        swarm.Home.File("broken.sh", "#!/bin/sh\necho no >&2; exit 1");

        foreach ((string profile, string where) in new[] { ("retries: 0", ""), ("by: slurm", " in a job") })
        {
            string results = swarm.Home.File($"results{where.Length}");
            string file = swarm.Home.File("profile.yaml", $"'*': {{{profile}}}");
            await using ChildProgram run = swarm.Home.Start(
                ["campaign", "run", "campaign.cs", "--profile", file, "--results", results],
                TestPrograms.BuildVariables);

            CommandResult end = await run.WaitAsync(TimeSpan.FromMinutes(4));

            Assert.True(end.ExitCode == 1, end.Output + end.Error);
            Assert.Equal($"A{where}\nB; $(C){where}\n", File.ReadAllText($"{results}/sorted.txt"));
            Assert.Equal("no\n", File.ReadAllText($"{results}/broken.log"));
        }
    }
}
