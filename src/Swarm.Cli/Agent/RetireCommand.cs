using System.CommandLine;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent retire</c>: moves what only an agent holds to other agents, and stops it.</summary>
internal static class RetireCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        return binder.Bind(
            new Command("retire", "Let running activities finish, move the agent's results to others, and stop it")
            {
                name,
            },
            parsed => parsed.GetValue(name),
            RunAsync);
    }

    private static async Task<int> RunAsync(string? name, CommandContext context, CancellationToken cancellationToken)
    {
        AgentAddress address = context.Locate(name);
        using SwarmClient client = SwarmClient.Connect([address]);

        // The stream ends once the agent can be stopped without a loss.
        V1.RetireProgress last = new();
        await foreach (V1.RetireProgress now in
            client.StreamAsync((c, r, o) => c.Retire(r, o), new V1.RetireRequest(), cancellationToken))
        {
            if ((now.Running, now.SizeBytes) != (last.Running, last.SizeBytes))
            {
                ShowProgress(now.Running, now.SizeBytes);
            }

            last = now;
        }

        context.Terminal.Warn(last.Warning.Length == 0 ? [] : [$"There are now too few copies of {last.Warning}"]);
        StopCommand.Options stop = new(name, StopCommand.DefaultGrace, Now: false, WithBroker: false);
        if (await StopCommand.StopAsync(stop, address, context, cancellationToken) is null)
        {
            return ExitCode.Failed;
        }

        context.Output.Write(new Report()
            .Field("agent", "retired", address.Text)
            .Field("bytes", "kept by others", Cell.Bytes(last.SizeBytes))
            .WithQuiet(address.Text));
        return ExitCode.Done;

        void ShowProgress(int running, long size)
        {
            if (running > 0 || size > 0)
            {
                context.Terminal.WriteMessage(running > 0
                    ? $"Waiting for its running activities ({running}). Ctrl-C leaves the agent drained."
                    : $"Moving {Quantities.Bytes(size)} of outputs and logs to other agents.");
            }
        }
    }
}
