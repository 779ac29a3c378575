using System.CommandLine;
using Swarm.Cli.Campaign;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The options of <c>campaign run</c> are told apart from the arguments of the campaign program.</summary>
public sealed class RunOptionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("--agnet b", "--agent")]
    [InlineData("--dryrun", "--dry-run")]
    [InlineData("--dry", "--dry-run")]
    [InlineData("-resume", "--resume")]
    [InlineData("\u2014resume", "--resume")]
    [InlineData("--Resmue=x", "--resume")]
    [InlineData("-- --agnet b", null)]
    [InlineData("--seed 3 --in x -n agnet", null)]
    [InlineData("--agent b --dry-run", null)]
    public void A_near_miss_before_the_double_dash_gets_a_warning(string line, string? meant)
    {
        Argument<string[]> arguments = ProgramArguments.Create();
        Command command = new("run")
        {
            arguments, new Option<string>("--agent"), new Option<string>("--id"), new Option<bool>("--dry-run"),
            ResumeOption.Create(),
        };

        IReadOnlyList<string> warnings =
            ProgramArguments.NearMisses(command.Parse(line.Split(' ')), arguments, new FileInfo("c.cs"));

        Assert.Equal(meant is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains($"Did you mean '{meant}'?", warning, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("campaign run --resume c.cs", "campaign run --resume last c.cs")]
    [InlineData("campaign run c.cs --resume --seed 3", "campaign run c.cs --resume last --seed 3")]
    [InlineData("campaign run c.cs --resume abcd", "campaign run c.cs --resume abcd")]
    [InlineData("campaign run c.cs -- --resume a.json", "campaign run c.cs -- --resume a.json")]
    public void Resume_does_not_take_a_file_or_an_option_for_its_campaign(string line, string expected) =>
        Assert.Equal(expected, string.Join(' ', ResumeOption.Disambiguate(line.Split(' '))));

    [Theory]
    [InlineData("FILE --resume --no-reuse", "Use only one of them")]
    [InlineData("FILE --detach --results out", "swarm data get CAMPAIGN DIR")]
    [InlineData("FILE --detach --cancel-on-exit", "Leave out --cancel-on-exit")]
    [InlineData("FILE --results FILE", "needs a folder")]
    [InlineData("--dryrun FILE", "There is no option '--dryrun'. Did you mean '--dry-run'?")]
    public async Task Contradictions_are_refused_before_anything_starts(string words, string expected)
    {
        string file = Path.Combine(_folder.FullName, "c.cs");
        await File.WriteAllTextAsync(file, "");
        CliRunner line = new();

        int code = await line.RunAsync(
            ["campaign", "run", .. words.Split(' ').Select(word => word == "FILE" ? file : word)]);

        Assert.Equal(ExitCode.Usage, code);
        Assert.Contains(expected, line.Error, StringComparison.Ordinal);
    }
}
