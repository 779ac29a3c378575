using Xunit;

namespace Swarm.EndToEndTests;

[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class SandboxedKeysTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IDisposable
{
    // A sandbox hides /tmp and the home folder in any case.
    private readonly string _data = $"/var/tmp/swarm-e2e-{Guid.NewGuid():N}";

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task An_agent_and_a_worker_hide_the_folder_of_the_CA_outside_the_home()
    {
        Directory.CreateDirectory($"{_data}/swarm/secret");
        Directory.CreateDirectory($"{_data}/other");
        Directory.CreateDirectory($"{_data}/state/swarm/service");
        KeyValuePair<string, string?> moved = new("XDG_DATA_HOME", _data);
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", "--set", "execution.sandbox=always", "--set", "workers.only=true");
        await swarm.AddAsync("b", new AgentLaunchOptions([], [moved], ["--set", "execution.sandbox=always"]));
        await swarm.WaitForCommonViewAsync("a", "b");
        (await swarm.RunAsync("worker", "token", "--to", "token", "--agent", "a")).AssertSuccess();
        await using ChildProgram worker = swarm.Home.Start(
            ["worker", "start", "--token-file", "token", "--scratch", "scratch"],
            moved,
            new("XDG_STATE_HOME", $"{_data}/state"));
        swarm.Home.File("c.cs", $"""
            var c = new Swarm.Sdk.Campaign("keys");
            string look = "test -d {_data}/other && test ! -e {_data}/swarm/secret";
            c.Step("worker").Bash(look + " && test ! -e {_data}/state/swarm/service").On("a");
            c.Step("agent").Bash(look).On("b");
            await c.DispatchAsync();
            """);

        (await swarm.RunAsync("campaign", "run", "c.cs", "--agent", "a")).AssertSuccess();
    }

    public void Dispose() => Directory.Delete(_data, recursive: true);
}
