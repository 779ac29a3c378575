using System.CommandLine;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent restart</c>: has an agent replace its process, and waits until it is ready again.</summary>
internal static class RestartCommand
{
    private static readonly TimeSpan s_readyTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        return binder.Bind(
            new Command("restart", "Load the configuration and the installed release; running work goes on") { name },
            parsed => parsed.GetValue(name),
            RunAsync);
    }

    private static async Task<int> RunAsync(string? name, CommandContext context, CancellationToken cancellationToken)
    {
        AgentAddress address = context.Locate(name);
        using SwarmClient client = SwarmClient.Connect([address]);
        AgentStatus before = await client.StatusAsync(cancellationToken);
        PidFile? process = address.Socket is { } socket ? PidFile.OfListener(socket) : null;
        long began = context.Time.GetTimestamp();
        await client.RestartAsync(cancellationToken);
        while (process?.IsAlive() != false && context.Time.GetElapsedTime(began) < s_readyTimeout)
        {
            await Task.Delay(s_pollInterval, context.Time, cancellationToken);
            if (await TryStatusAsync(address, cancellationToken) is { State: "ready" } status
                && status.Incarnation != before.Incarnation && status.Uptime < context.Time.GetElapsedTime(began))
            {
                context.Output.Write(new Report()
                    .Field("agent", "restarted", status.Agent)
                    .Field("version", "version", status.Version)
                    .Field("processId", "process", Cell.Of(status.ProcessId))
                    .Field("running", "running", Cell.Of(status.Running))
                    .WithQuiet(status.Agent));
                return ExitCode.Done;
            }
        }

        context.Terminal.WriteMessage(process?.IsAlive() == false
            ? $"Agent '{address}' has exited; see its log. Its programs go on, and 'swarm agent start' adopts them."
            : $"Agent '{address}' is not ready after {Quantities.Duration(s_readyTimeout)}; see its log.");
        return ExitCode.Unreachable;
    }

    private static async Task<AgentStatus?> TryStatusAsync(AgentAddress address, CancellationToken cancellationToken)
    {
        try
        {
            using SwarmClient client = SwarmClient.Connect([address]);
            return await client.StatusAsync(cancellationToken);
        }
        catch (SwarmException)
        {
            return null;
        }
    }
}
