using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Swarm.Cli.Help;

/// <summary>Prints the standard help of a command, followed by its examples.</summary>
internal sealed class HelpWithExamples(HelpAction standard) : SynchronousCommandLineAction
{
    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <summary>Replaces the action of <c>--help</c> for the root and every command below it.</summary>
    internal static RootCommand AddTo(RootCommand root)
    {
        HelpOption help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        return root;
    }

    /// <summary>The words that invoke a command, such as <c>swarm agent start</c>.</summary>
    internal static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}" : "swarm";

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        int exitCode = standard.Invoke(parseResult);
        Command command = parseResult.CommandResult.Command;
        string[] examples = [.. CommandExamples.Of(PathOf(command), command.Subcommands.Count > 0)];
        if (examples.Length > 0)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(
                $"Examples:\n{string.Join('\n', examples.Select(example => $"  {example}"))}");
        }

        return exitCode;
    }
}
