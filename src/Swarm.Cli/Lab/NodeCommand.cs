using System.CommandLine;
using Swarm.Lab.Nodes;
using Swarm.Sdk;

namespace Swarm.Cli.Lab;

/// <summary><c>swarm lab node</c>: the process through which <c>swarm lab run</c> controls a host.</summary>
internal static class NodeCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("node", "Serve 'swarm lab run' on standard input and output") { Hidden = true },
        _ => 0,
        async (_, _, cancellationToken) =>
        {
            await NodeServer.ServeAsync(Console.OpenStandardInput(), Console.OpenStandardOutput(), cancellationToken);
            return ExitCode.Done;
        });
}
