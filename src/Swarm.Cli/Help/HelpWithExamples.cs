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
        Command command = parseResult.CommandResult.Command;
        int exitCode = InvokeWithoutShadowed(parseResult, command);
        string[] examples = [.. CommandExamples.Of(PathOf(command), command.Subcommands.Count > 0)];
        if (examples.Length > 0)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(
                $"Examples:\n{string.Join('\n', examples.Select(example => $"  {example}"))}");
        }

        return exitCode;
    }

    // A command's own option takes the alias that it shares with a global one, as '-a' in 'swarm agent list'.
    private int InvokeWithoutShadowed(ParseResult parseResult, Command command)
    {
        (Option Option, string Alias)[] shadowed =
        [
            .. from option in parseResult.RootCommandResult.Command.Options.Except(command.Options)
               from alias in option.Aliases.Intersect(command.Options.SelectMany(own => own.Aliases))
               select (option, alias),
        ];
        Array.ForEach(shadowed, one => one.Option.Aliases.Remove(one.Alias));
        try
        {
            return standard.Invoke(parseResult);
        }
        finally
        {
            Array.ForEach(shadowed, one => one.Option.Aliases.Add(one.Alias));
        }
    }
}
