using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>Follows <c>docs/reference/testing.md</c>: saves its files, runs its commands, and so its tests.</summary>
[Trait("Tier", "Full")]
public sealed partial class TestingPageTests
{
    private const string Failures = """
        using Swarm.Model;
        using Swarm.Sdk;
        using Xunit;

        public class FailureTests
        {
            [Fact]
            public async Task An_invalid_campaign_names_its_problem()
            {
                CampaignFile file = new("../campaign.cs") { Arguments = ["--texts", "absent.txt"] };
                SwarmException refusal = await Assert.ThrowsAsync<SwarmException>(() => file.PlanAsync());
                Assert.Contains("absent.txt", refusal.Message);
            }

            [Fact]
            public async Task A_failed_run_has_the_summary_and_keeps_its_state()
            {
                CampaignFile file = new("../campaign.cs") { Arguments = ["--texts", "bin"] };
                string message = (await Assert.ThrowsAsync<SwarmException>(() => file.RunLocallyAsync("out"))).Message;
                Assert.Contains("reproduce: swarm activity debug", message);
                Assert.True(Directory.Exists(message.Split("XDG_CONFIG_HOME=")[1] + "/swarm/_local"), message);
            }
        }
        """;

    [RequiresTool("nats-server", "dotnet")]
    public async Task Its_tests_pass_and_leave_the_state_of_the_user_alone()
    {
        await using TestHome home = new();
        string page = await File.ReadAllTextAsync(Path.Combine(SwarmBinary.Repository, "docs/reference/testing.md"));
        List<string> steps =
        [
            .. Step().Matches(page).Select(step => step.Groups["file"].Success
                ? Save(step.Groups["file"].Value, step.Groups["body"].Value) : step.Groups["body"].Value),
        ];
        steps.Insert(steps.Count - 1, Save("words/tests/FailureTests.cs", Failures + "\n"));
        string temporary = Directory.CreateDirectory(home.File("tmp")).FullName;

        await using ChildProgram shell = ChildProgram.Start(
            ["bash", "-e", home.File("page.sh", string.Concat(steps))],
            [
                .. home.Variables,
                new("PATH", $"{SwarmBinary.Folder}:{Environment.GetEnvironmentVariable("PATH")}"),
                new("TMPDIR", temporary),
                new("SWARM_PLUGINS", "shell"),
                new("MSBUILDDISABLENODEREUSE", "1"),
                new("UseSharedCompilation", "false"),
            ],
            home.Folder);
        CommandResult result = (await shell.WaitAsync(TimeSpan.FromMinutes(5))).AssertSuccess();

        Assert.Matches("Failed: +0, Passed: +4,", result.Output);
        Assert.False(Directory.Exists(home.StateOf("_local")));
        Assert.Single(Directory.GetDirectories(temporary, "swarm-test-*"));

        static string Save(string file, string text) => $"cat > {file} <<'END'\n{text}END\n";
    }

    [GeneratedRegex(
        @"^(?:Save this as `(?<file>[^`]+)`.*?^```\w+|```sh)\n(?<body>.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Step();
}
