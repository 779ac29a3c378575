using System.Text.Json;
using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests;

/// <summary>What the commands say about failed data sets and about work that waits for a host.</summary>
public sealed class StalledWorkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Data_sets_are_reported_while_they_are_failed_or_wait_for_their_instrument()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "calc", "scope");
        string licence = swarm.Home.File("licence");
        string folder = Directory.CreateDirectory(Path.Combine(swarm["scope"].StateFolder, "data", "in")).FullName;
        string template = swarm.Home.File("template.cs", $$"""
            using Swarm.Sdk;
            Campaign campaign = new("template");
            campaign.Bash("reduce", "test -e {{licence}}").Reads(Trigger.File).On("calc");
            campaign.Bash("tidy", "test -e {{licence}}").On("scope");
            await campaign.DispatchAsync();
            """);
        await RunAsync("trigger", "add", "runs", template, "--watch", "scope://in", "--settle", "100ms");
        File.WriteAllText(Path.Combine(folder, "one"), "1");
        File.WriteAllText(Path.Combine(folder, "two"), "2");
        await StatusSaysAsync("2 of the 2 campaigns of trigger 'runs' failed");

        await RunAsync("agent", "stop", "scope");
        File.WriteAllText(licence, "");
        JsonElement retried = (await swarm.JsonAsync("trigger", "retry", "runs")).GetProperty("campaigns");
        await StatusSaysAsync("UTC for agent 'scope'");
        await StatusSaysAsync("and 1 more: no current member can run it");
        Assert.Equal(2, retried.GetArrayLength());
        Assert.Contains("waiting until", await RunAsync("campaign", "show"), StringComparison.Ordinal);
        Assert.Matches("waiting until", (await swarm.RunAsync("campaign", "analyze")).Output);

        await swarm["scope"].StartAsync();
        foreach (JsonElement id in retried.EnumerateArray())
        {
            Assert.Equal("Completed", (await swarm.WaitForEndAsync(id.GetString()!, "calc")).State);
        }

        Assert.DoesNotMatch("dataset|work", (await swarm.RunAsync("status", "--quiet")).Output);

        async Task<string> RunAsync(params string[] words) => (await swarm.RunAsync(words)).AssertSuccess().Output;

        Task StatusSaysAsync(string text) => Until.HoldsAsync(
            async () => await swarm.RunAsync("status") is { ExitCode: 1 } status
                && status.Output.Contains(text, StringComparison.Ordinal),
            s_limit,
            $"status says: {text}");
    }
}
