using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The example agent configurations, used as in the README and the demo.</summary>
[Trait("Tier", "Full")]
public sealed partial class ExampleAgentsTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    private static string Folder => Path.Combine(SwarmBinary.Repository, "agents");

    public static TheoryData<string> Files =>
        [.. Directory.EnumerateFiles(Folder, "*.yaml").Select(file => Path.GetFileName(file)).Order()];

    [RequiresTool("nats-server")]
    public async Task The_three_agents_of_the_readme_form_a_swarm_and_each_runs_work()
    {
        await using TestSwarm swarm = await StartAsync("instrument", "hpc", "repository");
        Dictionary<string, JsonElement> agents = (await swarm.JsonAsync("agent", "list", "--agent", "repository"))
            .EnumerateArray().ToDictionary(agent => agent.GetProperty("agent").GetString()!);
        Assert.Equal(["hpc", "instrument", "repository"], agents.Keys.Order());

        string id = await swarm.DispatchAsync(
            "hpc", "examples",
            "--bash", "a", $"{swarm.RecordExecution}; echo one > one.txt", "--writes", "one.txt", "--on",
            "tag:instrument",
            "--bash", "b", $"{swarm.RecordExecution}; cat one.txt > two.txt", "--reads", "a", "--writes", "two.txt",
            "--on", "hpc",
            "--bash", "c", $"{swarm.RecordExecution}; cat two.txt", "--reads", "b", "--on", "tag:archive");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "instrument");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.Equal(["a 1 instrument", "b 1 hpc", "c 1 repository"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task The_edge_agent_joins_and_runs_work()
    {
        await using TestSwarm swarm = await StartAsync("instrument", "edge");
        string id =
            await swarm.DispatchAsync("instrument", "edge", "--bash", "e", swarm.RecordExecution, "--on", "tag:camera");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "edge")).State);
        Assert.Equal(["e 1 edge"], swarm.Executions());
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Commented_out_settings_are_valid(string name)
    {
        await using TestHome home = new();
        string text = File.ReadAllText(Path.Combine(Folder, name));
        string open = CommentedSetting().Replace(text, "$1$2");
        Assert.NotEqual(text, open);

        CommandResult doctor = await home.RunAsync(
            "agent", "doctor", "--config", home.File(name, open), "--state", home.File("state"), "--output", "json");
        Assert.DoesNotContain("no setting", doctor.Error, StringComparison.Ordinal);
        Assert.Contains(
            doctor.Json.GetProperty("settings").EnumerateArray(),
            setting => setting.GetProperty("source").GetString()!.StartsWith(name, StringComparison.Ordinal));
    }

    private Task<TestSwarm> StartAsync(params string[] names) => TestSwarm.StartFromFilesAsync(
        programs, output, [.. names.Select(name => Path.Combine(Folder, $"{name}.yaml"))]);

    // A commented-out setting is "key: value" or "key:", possibly as a list item, with a one-word key.
    [GeneratedRegex(@"^( *)# ( *(?:- )?\w+:(?: .*)?)$", RegexOptions.Multiline)]
    private static partial Regex CommentedSetting();
}
