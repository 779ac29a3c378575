using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// <c>swarm agent start</c>: runs an agent in the foreground, or in the background with <c>--detach</c>.
/// </summary>
internal static class StartCommand
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <summary>The command's options.</summary>
    /// <param name="Order">The configuration sources.</param>
    /// <param name="Detach">Whether to run in the background and return once the agent is ready.</param>
    /// <param name="Arguments">The original command line, for the background process.</param>
    internal sealed record Options(AgentOrder Order, bool Detach, IReadOnlyList<string> Arguments)
    {
        /// <summary>The time allowed for a background agent to become ready.</summary>
        internal TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(60);
    }

    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<bool> detach = new("--detach", "-d")
        {
            Description = "Run in the background; return once the agent is ready",
        };
        Command command = new("start", "Start an agent (in the foreground by default)") { detach };
        flags.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(
                flags.Read(parsed),
                parsed.GetValue(detach),
                [.. parsed.Tokens.Select(token => token.Value).Where(word => word is not ("--detach" or "-d"))]),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        AgentPlace place = AgentPlace.Settle(options.Order, context);
        foreach (string note in place.Settings.Notes)
        {
            context.Terminal.Say(note);
        }

        StateFolder.Prepare(place.StateFolder);
        if (options.Detach)
        {
            place.Take().Dispose();
            return await new DetachedAgent(place, context) { Limit = options.Limit }
                .StartAsync(options.Arguments, cancellationToken);
        }

        using FileStream taken = place.Take();
        PidFile.OfThisProcess.Write(place.StateFolder);
        try
        {
            await HostAsync(place, context, cancellationToken);
            return ExitCode.Done;
        }
        finally
        {
            PidFile.Remove(place.StateFolder);
        }
    }

    private static async Task HostAsync(AgentPlace place, CommandContext context, CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task greeting = GreetAsync(place, context, ended.Token);
        try
        {
            await AgentHost.RunAsync(place.Settings.Configuration, context.Terminal, cancellationToken);
        }
        catch (SwarmException refused) when (refused.Code is ErrorCode.PluginRefused or ErrorCode.BrokerUnavailable)
        {
            throw new HostUnfitException(refused.Message, refused);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The agent stopped on request.
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAny(greeting);
        }
    }

    /// <summary>Prints a message once the agent is ready.</summary>
    private static async Task GreetAsync(AgentPlace place, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(place.Name, place.Socket)]);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (await client.StatusAsync(cancellationToken) is { State: "ready" } status)
                {
                    context.Terminal.Say(
                        $"Agent '{place.Name}' is ready at {status.Endpoint}, broker {status.Broker.Durability}. "
                        + $"Stop it with Ctrl-C or 'swarm agent stop {place.Name}'.");
                    return;
                }
            }
            catch (SwarmException)
            {
                // The agent is not listening yet.
            }

            await Task.Delay(s_pause, context.Time, cancellationToken);
        }
    }
}
