using System.CommandLine;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Cli.Help;
using Swarm.Model;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Docs;

/// <summary>The reference pages and the help examples agree with the code.</summary>
public sealed class ReferenceTests
{
    private readonly RootCommand _root = SwarmCommands.Create(new CommandBinder(null!, _ => null, TimeProvider.System));

    [Fact]
    public void The_CLI_reference_is_current() =>
        GeneratedPage.AssertCurrent("docs/reference/cli.md", CliReference.Of(_root));

    [Fact]
    public void The_configuration_reference_and_schema_are_current()
    {
        string schema = SettingsSchema.Of(AgentHost.Options);

        GeneratedPage.AssertCurrent("agents/agent.schema.json", schema + "\n");
        GeneratedPage.AssertCurrent("docs/reference/configuration.md", ConfigurationReference.Of(schema));
        Assert.DoesNotContain("\"description\": \"\"", schema, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_error_code_is_documented()
    {
        string page = SourceTree.Repository.Find("docs/reference/error-codes.md")!.Text;

        Assert.All(
            Enum.GetValues<ErrorCode>().Where(code => code != ErrorCode.None),
            code => Assert.Contains($"`{code}`", page, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_command_prints_examples_that_parse() => Assert.All(CliReference.Commands(_root), command =>
    {
        string path = HelpWithExamples.PathOf(command);
        string[] examples = [.. CommandExamples.Of(path, command.Subcommands.Count > 0)];
        using StringWriter help = new();

        int exitCode = _root.Parse([.. path.Split(' ').Skip(1), "--help"])
            .Invoke(new InvocationConfiguration { Output = help });

        Assert.Equal(0, exitCode);
        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
        {
            Assert.Contains($"\n  {example}\n", help.ToString(), StringComparison.Ordinal);
            Assert.Empty(_root.Parse(example["swarm ".Length..]).Errors);
        });
    });
}
