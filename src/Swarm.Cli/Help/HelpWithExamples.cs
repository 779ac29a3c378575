using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Swarm.Cli.Help;

/// <summary>The action of <c>--help</c>: prints the overview, or a command's help with its examples.</summary>
internal sealed class HelpWithExamples : SynchronousCommandLineAction
{
    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <summary>Replaces the action of <c>--help</c> for the root and every command below it.</summary>
    internal static RootCommand AddTo(RootCommand root)
    {
        root.Options.OfType<HelpOption>().Single().Action = new HelpWithExamples();
        return root;
    }

    /// <summary>The words that invoke a command, such as <c>swarm agent start</c>.</summary>
    internal static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}" : "swarm";

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        Command command = parseResult.CommandResult.Command;
        parseResult.InvocationConfiguration.Output.WriteLine(
            command is RootCommand ? HelpOverview.Text : HelpPage.Of(command, parseResult.RootCommandResult.Command));
        return 0;
    }
}
