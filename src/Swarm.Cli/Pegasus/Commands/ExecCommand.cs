using System.CommandLine;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>The hidden command behind the launchers of <c>swarm pegasus setup</c>.</summary>
internal static class ExecCommand
{
    /// <summary>The commands that have a launcher.</summary>
    internal static Tool[] Tools =>
    [
        PlanTool.Tool, RunTool.Tool, StatusTool.Tool, RemoveTool.Tool, AnalyzerTool.Tool, StatisticsTool.Tool,
        GraphvizTool.Tool, ConfigTool.Tool,
        new("version", "", "full,f long,l version,V", (given, context, token) => context.Terminal.Output.WriteLineAsync(
            Braindump.PegasusVersion + (given.Has("full") || given.Has("long") ? "-swarm" : ""), token)),
    ];

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> words = new("WORDS") { Arity = ArgumentArity.OneOrMore };
        Command command = new("exec", "Run one of Pegasus' commands; the launchers start it") { words };
        command.Hidden = true;
        return binder.Bind(command, parsed => parsed.GetRequiredValue(words), RunAsync);
    }

    private static async Task<int> RunAsync(string[] words, CommandContext context, CancellationToken cancellationToken)
    {
        Tool monitor = new(RunMonitor.Name, "DIR", "", (given, _, token) =>
            new RunMonitor(SubmitFolder.Open(given.Operand), context).RunAsync(token));
        Tool tool = Tools.Concat([QueueTool.Tool, monitor]).FirstOrDefault(one => one.Name == words[0])
            ?? throw new FormatException("The launcher is of another version. Run 'swarm pegasus setup DIR' again.");
        try
        {
            ToolArguments given = new(tool.Options, words[1..]);
            await (!given.Has("help") ? tool.RunAsync(given, context, cancellationToken)
                : context.Terminal.Output.WriteLineAsync(
                    $"Usage: pegasus-{tool.Name} [OPTIONS] {tool.Operand}\n\n{string.Join('\n', given.Help)}\n\n"
                    + "Swarm provides this command. See \"Pegasus' commands\" in its manual.", cancellationToken));
            return ExitCode.Done;
        }
        catch (Exception failure) when (RunAgent.IsExpected(failure))
        {
            // Scripts for Pegasus know only this code.
            FailureReporter.Report(failure, context.Terminal);
            return ExitCode.Failed;
        }
    }
}
