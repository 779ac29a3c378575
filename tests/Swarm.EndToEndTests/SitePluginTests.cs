using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A site's program plugin whose jobs outlive the agent.</summary>
[Trait("Tier", "Full")]
public sealed class SitePluginTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server", "setsid")]
    public async Task A_plugins_job_is_not_run_twice_when_the_agent_dies()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string plugin = swarm.Home.File("outside", $$"""
            #!/bin/bash
            read -r question
            job=$(sed -n 's/.*"handle":"\([^"]*\)".*/\1/p' <<< "$question")
            case $1 in
              describe) echo '{"description":"works outside","answers":["check","attach"]}'; exit ;;
              check)
                grep -q '"sample":' <<< "$question" && echo '{"refused":[]}' ||
                  echo '{"refused":["the beam is off","say which sample"]}'
                exit ;;
              cancel) kill -- "-$job"; exit 0 ;;
              run)
                export SWARM_JOB=outside
                setsid bash -c '{{swarm.RecordExecution}}; {{swarm.WaitFor("gate")}}; echo made > made.txt' > /dev/null &
                echo "{\"handle\":\"$!\",\"progress\":\"is $!\"}"
                wait ;;
              attach)
                echo "{\"progress\":\"is still $job\"}"
                while grep -qsz '^SWARM_JOB=outside$' "/proc/$job/environ"; do sleep 0.1; done ;;
            esac
            [ -e made.txt ] && echo '{"done":true}' || echo '{"gone":true}'

            """);
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        TestAgent agent = await swarm.AddAsync(
            "site", new AgentLaunchOptions([], [], ["--set", "plugins.0=shell", "--set", $"plugins.1={plugin}"]));
        string id = await swarm.DispatchAsync(
            "site", "beam",
            "--bash", "make", "unheeded", "--writes", "made.txt", "--by", "outside", "--with", "sample=1",
            "--bash", "bad", "unheeded", "--by", "outside");
        await swarm.WaitForRunsAsync("make", 1);
        await ProgressAsync("is ");

        await agent.KillAsync();
        await agent.StartAsync();
        await ProgressAsync("is still ");
        swarm.Open("gate");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "site");

        Assert.Equal(("Completed", 1), (facts.StateOf("make"), facts.AttemptsOf("make")));
        Assert.Single(swarm.Executions());
        Assert.Equal("PluginRefused", facts.CodeOf("bad"));
        string why = (await swarm.RunAsync("activity", "explain", $"{id}/bad")).Output;
        Assert.Contains("the beam is off; say which sample", why, StringComparison.Ordinal);

        Task ProgressAsync(string begins) => Until.HoldsAsync(
            async () => (await swarm.JsonAsync("activity", "show", $"{id}/make")).GetProperty("progress").GetString()
                is { } line && line.StartsWith(begins, StringComparison.Ordinal) && char.IsDigit(line[^1]),
            TimeSpan.FromSeconds(60),
            $"its progress begins with '{begins}'");
    }

    [RequiresTool("nats-server")]
    public async Task An_input_is_fetched_by_a_site_mover()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string mover = swarm.Home.File("s3", """
            #!/bin/bash
            read -r question
            case $1 in
              describe) echo '{"schemes":["s3"]}' ;;
              list) echo '{"file":"","sizeBytes":5}' ;;
              fetch) echo beam > "$(sed -n 's/.*"here":"\([^"]*\)".*/\1/p' <<< "$question")" ;;
            esac
            echo '{"done":true}'

            """);
        File.SetUnixFileMode(mover, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await swarm.AddAsync("site", "--set", $"movers.programs.0={mover}");
        string id = await swarm.DispatchAsync("site", "fetched", "--bash", "use", "cat x", "--reads", "s3://bucket/x");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "site")).State);
        Assert.Equal("beam", (await swarm.RunAsync("activity", "logs", $"{id}/use")).AssertSuccess().Output.Trim());
    }
}
