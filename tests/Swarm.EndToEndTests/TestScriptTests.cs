using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What <c>test.sh</c> runs and reports, with stand-ins for dotnet and the scripts that it calls.</summary>
public sealed class TestScriptTests : IAsyncLifetime
{
    // A part has two tests. It fails one of them, or crashes, if a file says so.
    private const string Dotnet = """
        [ "$1" != build ] || [ ! -e build.fails ] || exit 1
        [ "$1" = test ] || exit 0
        part=${8#*=}; part=${part%.trx}
        echo "$part $4" >>ran
        [ ! -e "$part.crashes" ] || exit 3
        outcome=Passed; [ ! -e "$part.fails" ] || outcome=Failed
        printf '<UnitTestResult id="1" testName="%s" outcome="%s" />\n' A.Good Passed 'A.Bad(n: 1)' $outcome \
          >"$6/$part.trx"
        [ $outcome = Passed ]
        """;

    private TestHome Home { get; } = new();

    private IEnumerable<string> Ran => File.ReadAllLines(Home.File("ran")).Order(StringComparer.Ordinal);

    public ValueTask InitializeAsync()
    {
        Home.Script("bin/dotnet", Dotnet);
        Home.Script("scripts/install.sh", "echo $1 >installed");
        Home.Script("scripts/lint.sh", "[ ! -e lint.fails ]");
        foreach (string file in new[] { "test.sh", "scripts/test-jobs.sh", "scripts/sum-trx.sh" })
        {
            File.Copy(Path.Combine(SwarmBinary.Repository, file), Home.File(file));
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [Theory]
    [InlineData("core", "test-default", "&Tier!=Full")]
    [InlineData("--ci core", "test", "&(Tier!=Full|Run=CI)")]
    [InlineData("--all core", "test", "")]
    public async Task A_part_runs_alone_with_the_tools_and_tests_of_its_tier(string words, string tools, string filter)
    {
        await AssertEndsAsync(words, 0, "2 passed, 0 failed");

        Assert.Equal([$"core FullyQualifiedName~UnitTests.Core.{filter}"], Ran);
        Assert.Equal([tools], File.ReadAllLines(Home.File("installed")));
    }

    [Fact]
    public async Task Failed_tests_and_crashed_parts_are_repeated_until_they_pass()
    {
        string[] faults = [Home.File("unit.fails", ""), Home.File("core.crashes", ""), Home.File("lint.fails", "")];
        await AssertEndsAsync("--all lint core unit", 1, "1 passed, 3 failed");
        await AssertEndsAsync("--all integration", 0, "2 passed, 0 failed");
        Array.ForEach(faults, File.Delete);

        await AssertEndsAsync("--failed", 0, "5 passed, 0 failed");

        Assert.Equal(["core FullyQualifiedName~UnitTests.Core.", "unit FullyQualifiedName=A.Bad"], Ran);
        (await RunAsync("--failed")).AssertRefused(2, "no run has left a failure");
    }

    [Fact]
    public async Task A_failed_build_or_an_unknown_part_runs_no_test()
    {
        (await RunAsync("--all unti")).AssertRefused(2, "'unti'", "unit");
        Home.File("build.fails", "");

        await AssertEndsAsync("--ci", 1, "0 passed, 1 failed");

        Assert.Empty(Ran);
    }

    private async Task AssertEndsAsync(string words, int exitCode, string lastLine)
    {
        CommandResult run = await RunAsync(words);
        Assert.Equal((exitCode, lastLine), (run.ExitCode, run.Output.Split('\n')[^1]));
    }

    private async Task<CommandResult> RunAsync(string words)
    {
        Home.File("ran", "");
        await using ChildProgram run = ChildProgram.Start(
            [Home.File("test.sh"), .. words.Split(' ')],
            [.. Home.Variables, new("PATH", $"{Home.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}")]);

        // Some of its jobs have the lowest priority.
        return await run.WaitAsync(TimeSpan.FromMinutes(3));
    }
}
