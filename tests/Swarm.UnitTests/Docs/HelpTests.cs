using System.CommandLine;
using System.Text.RegularExpressions;
using Swarm.Cli;
using Swarm.Cli.Help;
using Xunit;

namespace Swarm.UnitTests.Docs;

/// <summary>The help fits a standard terminal, leaves nothing out, and shows the everyday options first.</summary>
public sealed class HelpTests
{
    private const int Columns = 80;
    private const int Rows = 24;
    private const int MaxEverydayOptions = 8;

    private readonly RootCommand _root = SwarmCommands.Create(new CommandBinder(null!, _ => null, TimeProvider.System));

    [Fact]
    public void The_overview_and_the_next_prompt_fit_on_one_screen()
    {
        string[] lines = HelpOf("swarm").Split('\n');

        Assert.InRange(lines.Length, 1, Rows);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, Columns));
        Assert.Contains("  swarm campaign new first", lines);
    }

    [Fact]
    public void The_overview_lists_exactly_the_visible_commands() => Assert.Equal(
        _root.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Order(),
        Regex.Matches(HelpOf("swarm"), "(?<=  )[a-z]+(?=  +[a-z])").Select(name => name.Value).Order());

    [Fact]
    public void Only_examples_are_wider_than_the_screen() => Assert.All(
        CliReference.Commands(_root).SelectMany(command => HelpOf(command).Split("\nExamples:")[0].Split('\n')),
        line => Assert.InRange(line.Length, 0, Columns));

    [Fact]
    public void A_command_lists_each_of_its_options_and_subcommands_once() =>
        Assert.All(CliReference.Commands(_root).Skip(1), command =>
        {
            string help = HelpOf(command);

            Assert.All(
                command.Options.Concat<Symbol>(command.Subcommands),
                one => Assert.Equal(one.Hidden ? 0 : 1, Regex.Count(help, $@"\n  (-\S, )?{one.Name}\s")));
        });

    [Fact]
    public void Every_command_begins_with_a_few_everyday_options() =>
        Assert.All(CliReference.Commands(_root), command =>
        {
            if (OptionSections.Of(command).FirstOrDefault() is { } first)
            {
                Assert.Equal(OptionSections.Everyday, first.Heading);
                Assert.InRange(first.Rows.Count, 1, MaxEverydayOptions);
            }
        });

    [Fact]
    public void Campaign_run_lists_the_options_for_imports_after_its_other_options()
    {
        string help = HelpOf("swarm campaign run");

        Assert.Equal(
            [
                "Arguments", "Options", "For a C# campaign", "Less common options", "For a WfFormat instance",
                "For a Pegasus workflow", "Global options", "Examples",
            ],
            Regex.Matches(help, @"^(\S.*):$", RegexOptions.Multiline).Select(heading => heading.Groups[1].Value));
        Assert.Contains("\n  --local ", help.Split("\nFor a ")[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("swarm agent list", "-a, --all")]
    [InlineData("swarm agent list", "(ids only) --agent AGENT")]
    [InlineData("swarm campaign list", "-a, --agent AGENT")]
    [InlineData("swarm invite", "(default: 15m)")]
    [InlineData("swarm campaign run", "(one of: horizontal, label, whole)")]
    [InlineData("swarm worker start", "(required)")]
    public void A_row_gives_the_aliases_the_default_and_the_choices(string path, string expected) =>
        Assert.Contains(expected, Regex.Replace(HelpOf(path), @"\s+", " "), StringComparison.Ordinal);

    private string HelpOf(Command command) => HelpOf(HelpWithExamples.PathOf(command));

    private string HelpOf(string path)
    {
        using StringWriter help = new();
        _root.Parse([.. path.Split(' ').Skip(1), "--help"]).Invoke(new InvocationConfiguration { Output = help });
        return help.ToString();
    }
}
