using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What the commands say about failed data sets and about work that waits for a host.</summary>
public sealed class StalledWorkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_compileLimit = TimeSpan.FromMinutes(3);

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
            campaign.Step("reduce").Bash("test -e {{licence}}").Reads(Trigger.File).On("calc");
            campaign.Step("tidy").Bash("test -e {{licence}}").On("scope");
            await campaign.DispatchAsync();
            """);
        await using ChildProgram add = swarm.Home.Start(
            ["trigger", "add", "runs", template, "--watch", "scope://in", "--settle", "100ms", "--concurrency", "2",
                "--agent", "calc"]);
        (await add.WaitAsync(s_compileLimit)).AssertSuccess();
        File.WriteAllText(Path.Combine(folder, "one"), "1");
        File.WriteAllText(Path.Combine(folder, "two"), "2");
        File.WriteAllText(Path.Combine(folder, "three"), "3");
        await StatusSaysAsync("3 of the 3 campaigns of trigger 'runs' failed");

        await RunAsync("agent", "stop", "scope");
        File.WriteAllText(licence, "");
        await using ChildProgram retry =
            swarm.Home.Start(["trigger", "retry", "runs", "--output", "json", "--agent", "calc"]);
        await StatusSaysAsync("UTC for agent 'scope'");
        await StatusSaysAsync("and 1 more: no current member can run it");
        await StatusSaysAsync("1 of the 3 campaigns of trigger 'runs' failed");
        string first = Regex.Match(await RunAsync("campaign", "list", "--output", "json"), @"runs-0*1-\w+").Value;
        Assert.Contains("waiting until", await RunAsync("campaign", "show", first), StringComparison.Ordinal);
        Assert.Matches("waiting until", (await swarm.RunAsync("campaign", "analyze", first)).Output);

        await swarm["scope"].StartAsync();
        JsonElement retried = (await retry.WaitAsync(s_limit)).AssertSuccess().Json.GetProperty("campaigns");
        Assert.Equal(3, retried.GetArrayLength());
        foreach (JsonElement id in retried.EnumerateArray())
        {
            Assert.Equal("Completed", (await swarm.WaitForEndAsync(id.GetString()!, "calc")).State);
        }

        JsonElement health = (await swarm.RunAsync("status", "--output", "json")).Json;
        Assert.DoesNotMatch("\"(dataset|work)\"", health.GetRawText());

        async Task<string> RunAsync(params string[] words) => (await swarm.RunAsync(words)).AssertSuccess().Output;

        Task StatusSaysAsync(string text) => Until.HoldsAsync(
            async () => await swarm.RunAsync("status") is { ExitCode: 1 } status
                && status.Output.Contains(text, StringComparison.Ordinal),
            s_limit,
            $"status says: {text}");
    }
}
