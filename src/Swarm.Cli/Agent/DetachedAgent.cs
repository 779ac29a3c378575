using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary>Starts this executable as a background agent and waits until it is ready.</summary>
internal sealed class DetachedAgent(ResolvedAgentConfig config, CommandContext context)
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(20);

    /// <summary>The time allowed for the agent to become ready, unless it is starved of CPU.</summary>
    internal TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Starts the agent. Returns 0 once it is ready, or its exit code if it exits.</summary>
    internal async Task<int> StartAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        long logBegins = File.Exists(config.LogFile) ? new FileInfo(config.LogFile).Length : 0;
        string[] launcher = LoginSession.Find() is { } login
            ? await login.FindLauncherAsync(warning => context.Terminal.Warn([warning]), cancellationToken) : [];
        using Process process =
            new() { StartInfo = StartOf([.. launcher, .. SelfExecutable.CommandPrefix(), .. arguments]) };
        HostProgram.Start(process);
        long began = context.Time.GetTimestamp();
        try
        {
            if (await ReadyAsync(process.Id, () => !process.HasExited, cancellationToken) is { } status)
            {
                ReportReady(status, config.LogFile);
                await StartNotices.WriteAsync(status, config, context, CancellationToken.None);
                return ExitCode.Done;
            }
        }
        catch (OperationCanceledException)
        {
            Daemonizer.Stop(process.Id);
            context.Terminal.WriteMessage($"Agent '{config.Name}' was not ready yet and is being stopped.");
            throw;
        }

        if (process.HasExited)
        {
            // An evicted agent stops in order, and logs more after the reason.
            bool isOrderly = process.ExitCode == ExitCode.Done;
            context.Terminal.WriteMessage(LeaseRecord.DescribeElsewhere(config.StateFolder)
                ?? LogTail.LastLineSince(config.LogFile, logBegins, isOrderly ? "stopping: " : "")
                ?? $"Agent '{config.Name}' exited with code {process.ExitCode} and no output.");
            return isOrderly ? ExitCode.Failed : process.ExitCode;
        }

        if (LogTail.LastLineSince(config.LogFile, logBegins, " warn: ") is { } warning)
        {
            context.Terminal.WriteMessage(warning);
        }

        context.Terminal.WriteMessage(
            $"Agent '{config.Name}' runs as process {process.Id} but is not ready after "
            + $"{Quantities.Duration(context.Time.GetElapsedTime(began))}. "
            + $"See 'swarm agent logs {config.Name}'; stop it with 'swarm agent stop {config.Name} --now'.");
        return ExitCode.Unreachable;
    }

    /// <summary>Starts the agent's service instead. Returns 0 once it is ready.</summary>
    internal async Task<int> StartAsync(AgentService service, CancellationToken cancellationToken)
    {
        await service.StartAsync(cancellationToken);
        if (PidFile.Read(config.StateFolder) is { } process
            && await ReadyAsync(process.ProcessId, process.IsAlive, cancellationToken) is { } status)
        {
            ReportReady(status, service.LogCommand);
            await StartNotices.WriteAsync(status, config, context, cancellationToken);
            return ExitCode.Done;
        }

        context.Terminal.WriteMessage($"The service of '{config.Name}' is not ready. See '{service.LogCommand}'.");
        return ExitCode.Unreachable;
    }

    // The agent's status once it is ready; null if it exits or times out.
    private async Task<AgentStatus?> ReadyAsync(int processId, Func<bool> isAlive, CancellationToken cancellationToken)
    {
        using LoadAwareTimeout timeout = new(ReadyTimeout, context.Time, processId);
        using ITimer notice = context.Time.CreateTimer(
            _ => context.Terminal.WriteMessage(
                $"Agent '{config.Name}' is still starting. It may need other hosts: start those that are down, and "
                + "check that no firewall blocks the rest."),
            null,
            s_silence,
            Timeout.InfiniteTimeSpan);
        while (isAlive() && !timeout.Token.IsCancellationRequested)
        {
            if (await StatusAsync(processId, cancellationToken) is { State: "ready" } status)
            {
                return status;
            }

            await Task.Delay(s_pollInterval, context.Time, cancellationToken);
        }

        return null;
    }

    private void ReportReady(AgentStatus status, string log)
    {
        context.Terminal.WriteMessage(
            $"Agent '{status.Agent}' is ready: process {status.ProcessId}, {status.Endpoint}, log {log}");
        context.Output.Write(new Report()
            .Field("agent", "agent", status.Agent)
            .Field("processId", "process", Cell.Of(status.ProcessId))
            .Field("endpoint", "endpoint", status.Endpoint)
            .Field("socket", "socket", config.Socket)
            .Field("state", "state", config.StateFolder)
            .Field("log", "log", log)
            .WithQuiet(status.Agent));
    }

    /// <summary>The new process's status. An older agent on the same socket is ignored.</summary>
    private async Task<AgentStatus?> StatusAsync(int processId, CancellationToken cancellationToken)
    {
        if (!File.Exists(config.Socket))
        {
            return null;
        }

        try
        {
            using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(config.Name, config.Socket)]);
            AgentStatus status = await client.StatusAsync(cancellationToken);
            return status.ProcessId == processId ? status : null;
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    private ProcessStartInfo StartOf(string[] words)
    {
        ProcessStartInfo start = new(words[0], words[1..]) { UseShellExecute = false };
        Daemonizer.Request(start.Environment, config.LogFile);
        return start;
    }
}
