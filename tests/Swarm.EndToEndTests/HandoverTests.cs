using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The native program and the one on .NET act as one <c>swarm</c>.</summary>
[Trait("Tier", "Full")]
public sealed class HandoverTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task Only_an_agent_that_loads_assemblies_needs_the_runtime_and_it_keeps_its_process_id()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "plain");
        await swarm.AddAsync(
            "cloud", "--set", "movers.s3.0.endpoint=http://127.0.0.1:9", "--set", "movers.s3.0.owners=*");

        Assert.Equal(!SwarmBinary.IsNative, HasRuntime(swarm["plain"]));
        Assert.True(HasRuntime(swarm["cloud"]));
        await swarm.WaitForCommonViewAsync("plain", "cloud");

        static bool HasRuntime(TestAgent agent) =>
            File.ReadAllText($"/proc/{agent.ProcessId}/maps").Contains("libcoreclr", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_that_starts_a_campaign_needs_no_runtime()
    {
        await using TestHome home = new();
        string file = home.File("campaign.cs", """
            string parent = File.ReadAllText("/proc/self/stat").Split(' ')[3];
            Console.WriteLine($"runtime: {File.ReadAllText($"/proc/{parent}/maps").Contains("libcoreclr")}");
            Swarm.Sdk.Campaign campaign = new("one");
            campaign.Step("step").Bash("true");
            await campaign.DispatchAsync();
            """);

        CommandResult result = await home.RunAsync("campaign", "plan", file);

        Assert.Contains($"runtime: {!SwarmBinary.IsNative}", result.AssertSuccess().Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--help", "swarm [command]")]
    [InlineData("-o json campaign --help", "Create a starter campaign")]
    [InlineData("campaign rnu", "did you mean 'run'")]
    public async Task Help_and_hints_know_all_commands(string words, string expected)
    {
        await using TestHome home = new();

        CommandResult result = await home.RunAsync(words.Split(' '));

        Assert.Contains(expected, result.Output + result.Error, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "grpcurl")]
    public async Task Reflection_and_health_survive_trimming()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");

        Assert.Contains("rpc ListTriggers", await CallAsync("describe"), StringComparison.Ordinal);
        Assert.Contains("\"SERVING\"", await CallAsync("grpc.health.v1.Health/Check"), StringComparison.Ordinal);

        async Task<string> CallAsync(string what)
        {
            await using ChildProgram call = ChildProgram.Start(
                [RequiresToolAttribute.Find("grpcurl")!, "-plaintext", $"unix://{swarm.Home.SocketOf("a")}", what],
                swarm.Home.Variables);
            return (await call.WaitAsync(TestHome.CommandTimeout)).AssertSuccess().Output;
        }
    }
}
