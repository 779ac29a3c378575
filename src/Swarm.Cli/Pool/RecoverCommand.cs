using System.CommandLine;
using System.CommandLine.Parsing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Replication;
using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool recover</c>. It works on the state folder, because no agent starts without a log.</summary>
internal static class RecoverCommand
{
    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<bool> force = new("--force")
        {
            Description = "Accept the loss of entries that this copy lacks; without it the copy is only checked",
        };
        Command command = new(
            "recover",
            "Continue from this host's copy of the log: a replica's when a majority is gone for good, or the standby's "
            + "backup when the broker's host is. With --force this stops the agent, and starts it again if 'swarm "
            + "init' or 'swarm join' set it up; for another agent, add the flags that start it") { force };
        flags.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(
                flags.Read(parsed),
                parsed.GetValue(force),
                [.. parsed.Tokens.Where(token => token.Type != TokenType.Command && token.Value != force.Name)
                    .Select(token => token.Value)]),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        ResolvedAgentConfig config = ResolvedAgentConfig.Resolve(options.Agent, context);
        if (!Directory.Exists(config.StateFolder))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{config.StateFolder}' does not exist. Name a replica on this host with --name or --config.");
        }

        AgentOptions settings = AgentHost.OptionsOf(config.Settings.Configuration);
        if (PidFile.Read(config.StateFolder)?.IsAlive() == true)
        {
            IReadOnlyList<string> lost = await LogRecovery.CheckAsync(settings, context.Time, cancellationToken);
            if (!options.Force)
            {
                throw Unconfirmed($"Agent '{config.Name}' has a copy, and will be stopped.", lost);
            }

            await StopCommand.StopAsync(
                new(config.Name, TimeSpan.Zero, Now: true, WithBroker: true),
                AgentAddress.OfSocket(config.Name, config.Socket),
                context,
                cancellationToken);
        }

        await RecoverAsync(config, settings, options.Force, context, cancellationToken);
        if (config.IsRemembered)
        {
            return await StartCommand.RunAsync(
                new(options.Agent, Detach: true, ["agent", "start", .. options.Flags]),
                context.ForStep,
                cancellationToken);
        }

        context.Terminal.WriteMessage($"Start {config.Name} now, with its usual flags.");
        return ExitCode.Done;
    }

    private static async Task RecoverAsync(
        ResolvedAgentConfig config, AgentOptions settings, bool force, CommandContext context,
        CancellationToken cancellationToken)
    {
        using FileStream taken = config.AcquireLock();
        using AgentLeases leases = await AgentLeases.AcquireAsync(settings, context, cancellationToken);
        (long sequence, DateTimeOffset time, IReadOnlyList<string> retired) =
            await LogRecovery.RunAsync(settings, force, context.Time, cancellationToken);
        if (!force)
        {
            throw Unconfirmed($"The copy on {config.Name} ends at entry {sequence}, of {time:u}.", retired);
        }

        context.Output.Write(new Report()
            .Field("host", "log is on", config.Name)
            .Field("lastSequence", "entries", Cell.Of(sequence))
            .WithQuiet($"{sequence}"));
        context.Terminal.WriteMessage(
            $"The log continues from {time:u}, and no longer on {string.Join(", ", retired)}. The other agents exit "
            + "when they learn of that: start them again, unless systemd does. 'swarm status' names the next steps.");
    }

    private static SwarmException Unconfirmed(string copy, IReadOnlyList<string> retired) => new(
        ErrorCode.BadReference,
        $"{copy} Recovering loses the campaigns and results that this copy lacks, suspends a retention, and retires "
        + $"the copies on {string.Join(", ", retired)} for ever. They stop at their first contact with the recovered "
        + "swarm. While they reach only each other, they can still run the old log: activities may run twice, and the "
        + "work that they accept is lost. Switch those hosts off or disable their agents, then repeat with --force.");

    private sealed record Options(AgentCommandLine Agent, bool Force, IReadOnlyList<string> Flags);
}
