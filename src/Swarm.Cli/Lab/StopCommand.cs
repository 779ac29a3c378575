using System.CommandLine;
using Swarm.Agent.EventLog.Broker;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Lab;

/// <summary><c>swarm lab stop</c>: stops the lab's agents and deletes their state.</summary>
internal static class StopCommand
{
    /// <summary>The command has no options.</summary>
    internal sealed record Options;

    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("stop", "Stop the lab's agents and delete their state"), _ => new Options(), RunAsync);

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        LabState lab = new(context.Locator);
        IReadOnlyList<string> agents = lab.Agents;
        if (agents.Count == 0)
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable, "There is no lab on this machine. Start one with 'swarm lab start'.");
        }

        await Parallel.ForEachAsync(
            agents.Skip(1), cancellationToken, async (name, token) => await StopAsync(name, context, token));

        // The first agent runs the broker, which outlives it if it was killed.
        await StopAsync(agents[0], context, cancellationToken);
        await OrphanedBroker.EndAsync(context.Locator.StateFolderOf(agents[0]), context.Time, cancellationToken);
        lab.Delete();
        context.Output.Write(new Report().Field("agents", "stopped", Cell.Of(agents.Count)).WithQuiet(agents));
        return ExitCode.Done;
    }

    private static async Task StopAsync(string name, CommandContext context, CancellationToken stop)
    {
        try
        {
            await Agent.StopCommand.RunAsync(
                new Agent.StopCommand.Options(name, TimeSpan.Zero, Now: true, WithBroker: true), context.ForStep, stop);
        }
        catch (SwarmException gone) when (gone.Code == ErrorCode.PeerUnreachable)
        {
            // The agent has already stopped, or never started.
        }
    }
}
