using System.CommandLine;

namespace Swarm.Cli.Worker;

/// <summary><c>swarm worker start</c>: runs a worker in the foreground.</summary>
internal static class StartCommand
{
    internal static Command Create(CommandBinder binder)
    {
        StartOptions options = new();
        return binder.Bind(
            options.AddTo(new Command("start", StartOptions.Description)),
            options.Read,
            (settings, context, cancellationToken) => context.Agent is not null
                ? throw new FormatException("A worker does not use --agent. Give the agent's HOST:PORT as ADDRESS.")
                : StartOptions.RunAsync(settings, context.Terminal.WriteMessage, context.Time, cancellationToken));
    }
}
