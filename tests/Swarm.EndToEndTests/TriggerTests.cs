using System.Text.Json;
using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests;

/// <summary>Triggers, through the command line and real agents.</summary>
public sealed class TriggerTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    /// <summary>A campaign file that appends a line to the execution log, with the content of its new files.</summary>
    internal static string Template(TestSwarm swarm) => swarm.Home.File("template.cs", $$"""
        using Swarm.Sdk;
        Campaign campaign = new("template");
        string files = args.Length > 0 ? args[0] : $"$(cat {Trigger.Files}/*)";
        campaign.Bash("record", $"echo \"{files}\" >> {{swarm.ExecutionLog}}");
        await campaign.DispatchAsync();
        """);

    [RequiresTool("nats-server")]
    public async Task A_file_starts_exactly_one_campaign_across_a_restart_of_its_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm.Founder.StateFolder, "data", "in")).FullName;
        File.WriteAllText(Path.Combine(folder, "old"), "old");
        (await swarm.RunAsync(
            "trigger", "add", "frames", Template(swarm), "--watch", "scope://in", "--settle", "100ms")).AssertSuccess();

        File.WriteAllText(Path.Combine(folder, "first $(frame)"), "first");
        await WaitForCampaignAsync(swarm, "frames", 1);
        await swarm.Founder.KillAsync();
        File.WriteAllText(Path.Combine(folder, "second"), "second");
        File.SetUnixFileMode(Path.Combine(folder, "first $(frame)"), UnixFileMode.UserRead);
        await swarm.Founder.StartAsync();
        await WaitForCampaignAsync(swarm, "frames", 2);

        // Files fire in order, so once the third has, no earlier one can fire again.
        (await swarm.RunAsync("trigger", "pause", "frames")).AssertSuccess();
        File.WriteAllText(Path.Combine(folder, "third"), "third");
        (await swarm.RunAsync("trigger", "resume", "frames")).AssertSuccess();
        await WaitForCampaignAsync(swarm, "frames", 3);

        Assert.Equal(["first", "second", "third"], swarm.Executions());
        Assert.Equal(3, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());
        Assert.StartsWith(
            "swarm trigger add frames ",
            (await swarm.JsonAsync("campaign", "source", "last")).GetProperty("commandLine").GetString(),
            StringComparison.Ordinal);
        (await swarm.RunAsync("trigger", "remove", "frames")).AssertSuccess();
        Assert.Equal(0, (await swarm.JsonAsync("trigger", "list")).GetArrayLength());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_schedule_continues_when_the_agent_that_fires_it_is_killed()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "z", "a", "b");
        (await swarm.RunAsync(
            "trigger", "add", "often", Template(swarm), "--cron", "* * * * * *", "--concurrency", "100", "--", "tick"))
            .AssertSuccess();
        await swarm["a"].WaitForLogAsync("trigger often started campaign");

        await swarm["a"].KillAsync();

        await Until.HoldsAsync(
            () => swarm["b"].Log.Concat(swarm["z"].Log).Any(line => line.Contains("trigger often started")),
            s_limit,
            "another agent fires");
        long started = (await swarm.JsonAsync("trigger", "pause", "often")).GetProperty("started").GetInt64();
        IEnumerable<long> numbers = (await swarm.JsonAsync("campaign", "list", "--limit", "1000")).EnumerateArray()
            .Select(campaign => long.Parse(campaign.GetProperty("id").GetString()!.Split('-')[1]));
        Assert.Equal(Enumerable.Range(1, (int)started).Select(number => (long)number), numbers.Order());
    }

    private static async Task WaitForCampaignAsync(TestSwarm swarm, string name, int number)
    {
        JsonElement trigger = default;
        await Until.HoldsAsync(
            async () => (trigger = (await swarm.JsonAsync("trigger", "list"))[0]).GetProperty("started").GetInt64()
                >= number,
            s_limit,
            $"{name} has started {number} campaigns");
        string id = trigger.GetProperty("lastCampaign").GetString()!;
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "scope")).State);
    }
}
