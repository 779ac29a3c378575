using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Globalization;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Execution.Keeping;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// <c>swarm agent stop</c>: asks an agent to stop and waits until its process exits. With <c>--now</c>, kills it if
/// necessary.
/// </summary>
internal static class StopCommand
{
    // Time for an orderly shutdown: leaving the swarm, stopping the broker and cleaning up.
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(30);

    // The wait for an unresponsive agent, which may be starting and still exit cleanly.
    private static readonly TimeSpan s_unresponsiveTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>How long running activities may continue by default.</summary>
    internal static TimeSpan DefaultGrace { get; } = TimeSpan.FromSeconds(30);

    /// <summary>The command's options.</summary>
    internal sealed record Options(string? Name, TimeSpan Grace, bool Now, bool WithBroker);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        Option<double> grace = new("--grace")
        {
            Description = "Seconds to let running activities finish, or a duration such as 10m",
            DefaultValueFactory = _ => DefaultGrace.TotalSeconds,
            CustomParser = ReadSeconds,
        };
        Option<bool> now = new("--now") { Description = "Stop immediately, with SIGKILL if necessary" };
        Option<bool> broker =
            new("--with-broker") { Description = "Also stop its broker, even if other agents use it" };
        return binder.Bind(
            new Command("stop", "Stop an agent") { name, grace, now, broker },
            parsed => new Options(
                parsed.GetValue(name),
                TimeSpan.FromSeconds(parsed.GetValue(now) ? 0 : Math.Clamp(parsed.GetValue(grace), 0, 86400)),
                parsed.GetValue(now),
                parsed.GetValue(broker)),
            RunAsync);
    }

    private static double ReadSeconds(ArgumentResult argument)
    {
        string text = argument.Tokens[0].Value;
        double? seconds = double.TryParse(text, CultureInfo.InvariantCulture, out double number) ? number
            : DurationParser.Read(text)?.TotalSeconds;
        if (seconds is null)
        {
            argument.AddError($"Cannot read '{Printable.Of(text)}' as a number or a duration: use 600 or 10m.");
        }

        return seconds ?? 0;
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        AgentAddress address = context.Locate(options.Name);
        if (await StopAsync(options, address, context, cancellationToken) is not { } processId)
        {
            return ExitCode.Failed;
        }

        context.Output.Write(new Report()
            .Field("agent", "stopped", address.Text)
            .Field("processId", "process", Cell.Of(processId))
            .WithQuiet(address.Text));
        return ExitCode.Done;
    }

    /// <summary>Stops an agent and returns its process id; null if it is still running, which has been said.</summary>
    internal static async Task<int?> StopAsync(
        Options options, AgentAddress address, CommandContext context, CancellationToken cancellationToken)
    {
        options = options with { WithBroker = options.WithBroker || context.Local is not null };
        if (address.Socket is { } socket && !AgentLocator.IsListening(socket)
            && StateFolderOf(address, context) is { } state && PidFile.Read(state)?.IsAlive() != true)
        {
            bool hadPrograms = await KeeperFiles.EndAllAsync(state, context.Time, cancellationToken);
            if (hadPrograms)
            {
                context.Terminal.WriteMessage(
                    $"Agent '{address}' was not running. Its programs have been ended. Batch jobs and workers go on; "
                    + "to end those too, start the agent and stop it.");
            }

            if (options.WithBroker && OrphanedBroker.Find(state) is { } broker)
            {
                await OrphanedBroker.EndAsync(state, context.Time, cancellationToken);
                context.Terminal.WriteMessage($"Agent '{address}' was not running. Its broker has been stopped.");
                return broker;
            }

            if (hadPrograms)
            {
                return PidFile.Read(state)?.ProcessId ?? 0;
            }
        }

        using SwarmClient client = SwarmClient.Connect([address]);
        (int processId, PidFile? process, bool responded) =
            await RequestStopAsync(options, address, client, context, cancellationToken);
        Task<bool> IsAliveAsync() =>
            process is null ? AnswersAsync(client, cancellationToken) : Task.FromResult(process.IsAlive());
        TimeSpan timeout = responded ? options.Grace + s_margin : s_unresponsiveTimeout;
        if (!await IsGoneAsync(IsAliveAsync, timeout, context, cancellationToken))
        {
            if (!options.Now || process is null)
            {
                context.Terminal.WriteMessage(
                    $"Agent '{address}' (process {processId}) is still running after {Quantities.Duration(timeout)}. "
                    + (options.Now ? "Kill that process on its own host."
                        : $"Force it with 'swarm agent stop {ArgumentFor(address, context)} --now'."));
                return null;
            }

            using Process target = Process.GetProcessById(processId);
            target.Kill();
            await IsGoneAsync(IsAliveAsync, s_margin, context, cancellationToken);
            context.Terminal.WriteMessage($"Agent '{address}' did not exit; its process {processId} was killed.");
            if (StateFolderOf(address, context) is { } folder)
            {
                await KeeperFiles.EndAllAsync(folder, context.Time, cancellationToken);
            }

            await HandleOrphanedBrokerAsync(options, address, context, cancellationToken);
        }

        return processId;
    }

    // A killed agent has not stopped its broker, which other agents may use.
    private static async Task HandleOrphanedBrokerAsync(
        Options options, AgentAddress address, CommandContext context, CancellationToken cancellationToken)
    {
        if (StateFolderOf(address, context) is not { } folder || OrphanedBroker.Find(folder) is not { } broker)
        {
            return;
        }

        if (options.WithBroker)
        {
            await OrphanedBroker.EndAsync(folder, context.Time, cancellationToken);
        }
        else
        {
            context.Terminal.WriteMessage(
                $"Its broker is still running as process {broker}: start the agent again, or stop the broker with "
                + $"'kill {broker}'.");
        }
    }

    /// <summary>
    /// Asks the agent to stop and returns its process, which may only be killed if it is on this machine. An
    /// unresponsive agent is identified by its pid file.
    /// </summary>
    private static async Task<(int ProcessId, PidFile? Here, bool Hears)> RequestStopAsync(
        Options options,
        AgentAddress address,
        SwarmClient client,
        CommandContext context,
        CancellationToken cancellationToken)
    {
        // An agent behind a TCP port or a forwarded socket reports a pid from another host.
        PidFile? listener = address.Socket is { } socket ? PidFile.OfListener(socket) : null;
        PidFile? written = StateFolderOf(address, context) is { } folder ? PidFile.Read(folder) : null;
        try
        {
            (int processId, string warning) =
                await client.StopWithWarningAsync(options.Grace, options.WithBroker, cancellationToken);
            context.Terminal.Warn(warning.Split('\n', StringSplitOptions.RemoveEmptyEntries));
            return (processId, listener?.ProcessId == processId ? listener : null, true);
        }
        catch (SwarmException unreachable) when (unreachable.Code == ErrorCode.PeerUnreachable)
        {
            if (written?.IsAlive() != true)
            {
                throw new SwarmException(
                    unreachable.Code,
                    context.Locator.DescribeElsewhere(address.Text)
                        ?? $"Agent '{address}' is not running on this machine. See 'swarm agent list'.");
            }

            if (!options.Now)
            {
                throw new SwarmException(
                    unreachable.Code,
                    $"Agent '{address}' is running as process {written.ProcessId} but does not respond. "
                    + $"Stop it with 'swarm agent stop {ArgumentFor(address, context)} --now'.",
                    unreachable);
            }

            Daemonizer.Stop(written.ProcessId);
            return (written.ProcessId, written, false);
        }
    }

    private static async Task<bool> AnswersAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        try
        {
            await client.StatusAsync(cancellationToken);
            return true;
        }
        catch (SwarmException refusal)
        {
            return refusal.Code != ErrorCode.PeerUnreachable;
        }
    }

    private static string ArgumentFor(AgentAddress address, CommandContext context) =>
        context.Local is null ? address.Text : Local.LocalOption.Name;

    private static string? StateFolderOf(AgentAddress address, CommandContext context) =>
        context.Local is { } local ? local.Path
        : AgentId.TryParse(address.Text, out AgentId name) ? context.StateOf(name.Text)
        : Path.GetDirectoryName(address.Socket);

    private static async Task<bool> IsGoneAsync(
        Func<Task<bool>> isAlive, TimeSpan timeout, CommandContext context, CancellationToken cancellationToken)
    {
        long began = context.Time.GetTimestamp();
        while (await isAlive())
        {
            if (context.Time.GetElapsedTime(began) > timeout)
            {
                return false;
            }

            await Task.Delay(s_pollInterval, context.Time, cancellationToken);
        }

        return true;
    }
}
