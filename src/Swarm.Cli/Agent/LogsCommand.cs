using System.CommandLine;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent logs</c>: prints the log of a detached agent on this machine.</summary>
internal static class LogsCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string? Name, string? State, LogTailRequest View);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        Option<bool> follow = new("--follow", "-f") { Description = "Keep printing new lines" };
        Option<int> lines = new("--lines", "-n")
        {
            Description = "Number of lines to show from the end",
            DefaultValueFactory = _ => 50,
        };
        Option<string?> state = new("--state")
        {
            Description = "The agent's state folder, if not the default",
            HelpName = "DIR",
        };
        return binder.Bind(
            new Command("logs", "Show the log of a detached agent") { name, follow, lines, state },
            parsed => new Options(
                parsed.GetValue(name),
                parsed.GetValue(state),
                new LogTailRequest(Math.Max(0, parsed.GetValue(lines)), parsed.GetValue(follow))),
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (context.Local is not null)
        {
            LocalOption.RefuseOther(options.Name ?? options.State);
        }

        string folder = context.Local?.Path ?? options.State ?? FolderOf(options.Name ?? context.Agent, context);
        string file = Path.Combine(folder, ResolvedAgentConfig.LogFileName);
        if (context.Local is null && new AgentService(Path.GetFileName(folder), context) is { IsInstalled: true } unit)
        {
            context.Terminal.WriteMessage($"This agent has a service, whose log '{unit.LogCommand}' shows.");
        }

        if (!File.Exists(file))
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"There is no log at '{file}'. " + (context.Local is not null ? "The local agent has not run yet."
                    : "Only an agent that was started with --detach writes one; if it has another state folder, give "
                        + "--state DIR."));
        }

        try
        {
            await LogTail.WriteAsync(file, options.View, context, cancellationToken);
        }
        catch (OperationCanceledException) when (options.View.Follow)
        {
            // Ctrl-C is the normal way to stop following.
        }

        return ExitCode.Done;
    }

    private static string FolderOf(string? wanted, CommandContext context)
    {
        // A stopped agent has a log too, so a name suffices. Only without one is a running agent looked up.
        string name = wanted ?? context.Variable(AgentLocator.AgentVariable) ?? context.Locate(null).Text;
        return AgentId.TryParse(name, out AgentId id) ? context.StateOf(id.Text)
            : Path.GetDirectoryName(Path.GetFullPath(name)) ?? name;
    }
}
