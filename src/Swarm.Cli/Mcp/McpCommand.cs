using System.CommandLine;
using Swarm.Cli.Local;
using Swarm.Cli.Mcp.Processes;
using Swarm.Cli.Mcp.Tools;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Mcp;

/// <summary><c>swarm mcp</c>: serves a coding assistant on standard input and output.</summary>
/// <remarks>Every command builds this one, so it names no type of the protocol's SDK.</remarks>
internal static class McpCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(bool AllowsRun, bool IsLocal);

    internal static Command Create(CommandBinder binder)
    {
        Option<bool> allowRun = new(ToolSet.AllowFlag)
        {
            Description = "Let the assistant check, run and cancel campaigns. It can then run any program as you",
        };
        Option<bool> local = LocalOption.Create(LocalUse.Read);
        return binder.Bind(
            new Command("mcp", "Serve a coding assistant with the Model Context Protocol on standard input and output")
            {
                allowRun, local,
            },
            parsed => new Options(parsed.GetValue(allowRun), parsed.GetValue(local)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Form != OutputForm.Table)
        {
            throw new FormatException("'swarm mcp' writes only the protocol's messages. Leave out --output.");
        }

        if (options.IsLocal)
        {
            LocalOption.RefuseOther(context.Agent);
        }

        if (context.Terminal.CanAsk)
        {
            context.Terminal.WriteMessage(
                "Waiting for an MCP client. Add this command to your assistant's servers; Ctrl-C ends it.");
        }

        // The choice is kept, so that a campaign does not go to the private agent while the user's own restarts.
        Lazy<string[]> agentFlags = new(() => AgentFlags(options, context));
        await using CommandRunner runner = new(agentFlags, context.Time);
        ToolSet tools = new(
            [.. DocTools.Create(), .. QueryTools.Create(runner), .. RunTools.Create(runner)], options.AllowsRun);
        await ProtocolServer.RunAsync(tools, context.Time, cancellationToken);
        return cancellationToken.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Done;
    }

    private static string[] AgentFlags(Options options, CommandContext context)
    {
        // With an agent on another login node, the user does not want the work on this one. Commands say where it is.
        if (options.IsLocal || (!context.HasAgent && context.Locator.DescribeElsewhere() is null))
        {
            return [LocalOption.Name];
        }

        return string.IsNullOrWhiteSpace(context.Agent) ? [] : [$"--agent={context.Agent}"];
    }
}
