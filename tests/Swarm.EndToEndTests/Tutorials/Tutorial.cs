using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>
/// Runs the <c>sh</c> blocks of a tutorial in an empty folder. A <c>text</c> block shows the output of the block
/// before it: each of its lines must occur there, with "…" as a wildcard.
/// </summary>
internal static partial class Tutorial
{
    private const string Separator = "=== end of block ===";
    private const string NewLogin = "# after logging in again\n";

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(10);

    internal static async Task FollowAsync(string tutorial, params KeyValuePair<string, string?>[] variables)
    {
        await using TestHome home = new();
        await FollowAsync(home, tutorial, variables);
    }

    internal static async Task FollowAsync(TestHome home, string tutorial, KeyValuePair<string, string?>[] variables)
    {
        string page = await File.ReadAllTextAsync(
            Path.Combine(SwarmBinary.Repository, "docs", "tutorials", $"{tutorial}.md"));
        List<(string Commands, List<string> Expected)> steps = [];
        foreach (Match block in CodeBlock().Matches(page))
        {
            if (block.Groups["kind"].Value == "sh")
            {
                steps.Add((block.Groups["body"].Value, []));
            }
            else if (block.Groups["kind"].Value == "text")
            {
                steps[^1].Expected.AddRange(
                    block.Groups["body"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries));
            }
        }

        string all = "";
        foreach (string login in string.Concat(steps.Select(step => $"{step.Commands}echo '{Separator}'\n"))
            .Split(NewLogin))
        {
            // A logout hangs up the session's processes, and deletes the runtime folder.
            string script = home.File("tutorial.sh", $"exec 2>&1\n{login}\ntrap '' HUP; kill -HUP 0\n");
            await using ChildProgram shell = ChildProgram.Start(
                ["setsid", "--wait", "bash", "-e", "-o", "pipefail", script],
                [
                    .. home.Variables,
                    new("PATH", $"{SwarmBinary.Folder}:{Environment.GetEnvironmentVariable("PATH")}"),
                    .. variables,
                ],
                Directory.CreateDirectory(home.File("empty")).FullName);
            CommandResult result = await shell.WaitAsync(s_timeout);
            all += result.Output;
            Assert.True(result.ExitCode == 0, all);
            Directory.Delete(home.File("run"), recursive: true);
            Directory.CreateDirectory(home.File("run"));
        }

        Assert.Contains(steps, step => step.Expected.Count > 0);
        foreach ((var step, string output) in steps.Zip(all.Split(Separator)))
        {
            Assert.All(step.Expected, line => Assert.True(
                Regex.IsMatch(output, PatternOf(line)), $"'{line}' is not in the output of\n{step.Commands}{output}"));
        }
    }

    private static string PatternOf(string line) =>
        Regex.Replace(Regex.Escape(line.Trim()), @"(\\ )+", " +").Replace(" +… +", "…").Replace("…", ".*");

    [GeneratedRegex(@"^```(?<kind>\w*)\n(?<body>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
