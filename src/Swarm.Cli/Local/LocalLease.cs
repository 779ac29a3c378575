using System.Diagnostics;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Agent;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Local;

/// <summary>
/// One command's use of the local agent. Acquiring it starts the agent if none runs, and so does a crash of the agent
/// meanwhile. Releasing the last one stops the agent, unless a campaign has not ended.
/// </summary>
/// <remarks>
/// Both happen under the transition lock, so no command joins an agent that another has decided to stop. A command
/// that is killed loses its lease to the kernel, and <see cref="ServeCommand"/> then stops the agent.
/// </remarks>
internal sealed class LocalLease : IAsyncDisposable
{
    /// <summary>How long the agent may take to be ready, replay of its log included.</summary>
    internal static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private const int MaxRestarts = 3;

    private static readonly TimeSpan s_crashCheck = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    private readonly LocalFolder _folder;
    private readonly CommandContext _context;
    private readonly FileLock _use;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _supervising;

    private LocalLease(LocalFolder folder, CommandContext context, FileLock use, AgentStatus status)
    {
        _folder = folder;
        _context = context;
        _use = use;
        Status = status;
        _supervising = SuperviseAsync(_ending.Token);
    }

    /// <summary>The agent's status when the lease began.</summary>
    internal AgentStatus Status { get; }

    /// <summary>Runs a command's work, and cancels it if the agent cannot be kept running.</summary>
    /// <exception cref="SwarmException">The agent has crashed too often.</exception>
    /// <exception cref="HostConfigurationException">It has crashed and does not start again.</exception>
    internal async Task<int> RunAsync(Func<CancellationToken, Task<int>> work, CancellationToken cancellationToken)
    {
        using CancellationTokenSource failed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<int> working = work(failed.Token);
        if (await Task.WhenAny(working, _supervising) != working)
        {
            await failed.CancelAsync();
            await ((Task)working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _supervising;
        }

        return await working;
    }

    /// <summary>Returns when the agent is ready.</summary>
    /// <exception cref="HostConfigurationException">It cannot be started on this host.</exception>
    /// <exception cref="SwarmException">It is not ready in time.</exception>
    internal static async Task<LocalLease> AcquireAsync(
        LocalFolder folder, CommandContext context, CancellationToken cancellationToken)
    {
        folder.Prepare();
        using FileLock transition =
            await AcquireTransitionLockAsync(folder, StartTimeout + s_stopTimeout, context, cancellationToken)
            ?? throw new SwarmException(
                ErrorCode.NotReady,
                "Another command has been starting or stopping the local agent for "
                + $"{Quantities.Duration(StartTimeout)}. "
                + $"Stop the process that has locked '{folder.TransitionLock}', then try again.");
        FileLock use = FileLock.TryShared(folder.UsersLock)
            ?? throw new HostConfigurationException(
                $"Another program has locked '{folder.UsersLock}'. Stop it, then try again.");
        try
        {
            return new LocalLease(folder, context, use, await EnsureReadyAsync(folder, context, cancellationToken));
        }
        catch
        {
            use.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Ends the lease. If it was the last one and nothing is left to run, waits until the agent is gone.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
        using CancellationTokenSource limit = new(s_stopTimeout, _context.Time);
        try
        {
            using FileLock? transition =
                await AcquireTransitionLockAsync(_folder, s_stopTimeout, _context, limit.Token);
            _use.Dispose();
            if (transition is not null && !LocalAgentUsage.HasUsers(_folder))
            {
                await StopIfIdleAsync(limit.Token);
            }
        }
        catch (Exception failure)
            when (failure is OperationCanceledException or SwarmException or HostConfigurationException)
        {
            // A cleanup failure does not change the command's result.
            _context.Terminal.WriteMessage(
                "The local agent may still be running. See 'swarm agent logs --local'; stop it with 'swarm agent stop "
                + "--local --now'.");
        }
        finally
        {
            _use.Dispose();
        }
    }

    // An agent that stops on request removes its pid file before it exits, so the file is read again.
    private bool HasCrashed() =>
        PidFile.Read(_folder.Path) is { } agent && !agent.IsAlive() && PidFile.Read(_folder.Path) == agent;

    private async Task SuperviseAsync(CancellationToken cancellationToken)
    {
        for (int restarts = 0; ; restarts++)
        {
            for (bool wasStopped = false; !HasCrashed();)
            {
                bool isStopped = PidFile.Read(_folder.Path) is null;
                if (isStopped && !wasStopped)
                {
                    _context.Terminal.WriteMessage(
                        "The local agent was stopped. 'swarm campaign watch last --local' starts it again.");
                }

                wasStopped = isStopped;
                await Task.Delay(s_crashCheck, _context.Time, cancellationToken);
            }

            if (restarts == MaxRestarts)
            {
                throw new SwarmException(
                    ErrorCode.PeerUnreachable,
                    $"The local agent has ended unexpectedly {restarts + 1} times. See 'swarm agent logs --local'; "
                    + "'swarm campaign watch --local' continues the campaign.");
            }

            _context.Terminal.WriteMessage("The local agent has ended unexpectedly. Starting it again.");
            using FileLock? transition =
                await AcquireTransitionLockAsync(_folder, StartTimeout, _context, cancellationToken);
            if (transition is not null)
            {
                await EnsureReadyAsync(_folder, _context, cancellationToken);
            }
        }
    }

    private async Task StopIfIdleAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string>? unfinished = await LocalAgentUsage.UnfinishedAsync(_folder, cancellationToken);
        if (unfinished is [{ } newest, ..])
        {
            string more = unfinished.Count > 1 ? $" and {unfinished.Count - 1} more" : "";
            _context.Terminal.WriteMessage(
                $"The local agent keeps running for campaign {newest}{more}, and stops when nothing is left. To stop "
                + "it now: swarm agent stop --local");
            return;
        }

        if (_folder.Process is { } process)
        {
            if (unfinished is not null && _folder.Address is { } address)
            {
                new CampaignPaths(_folder.Path).Clear();
                using SwarmClient client = SwarmClient.Connect([address]);
                await client.StopAsync(s_grace, withBroker: true, cancellationToken);
            }

            // An agent that is not ready is stopping already, or its own idle check will stop it.
            for (long began = _context.Time.GetTimestamp(); process.IsAlive();)
            {
                await PollPause.WaitAsync(began, _context.Time, cancellationToken);
            }
        }

        // An agent that was killed has left its broker running.
        await OrphanedBroker.EndAsync(_folder.Path, _context.Time, cancellationToken);
    }

    private static async Task<FileLock?> AcquireTransitionLockAsync(
        LocalFolder folder, TimeSpan limit, CommandContext context, CancellationToken cancellationToken)
    {
        long began = context.Time.GetTimestamp();
        FileLock? turn;
        while ((turn = FileLock.TryExclusive(folder.TransitionLock)) is null
            && context.Time.GetElapsedTime(began) < limit)
        {
            await PollPause.WaitAsync(began, context.Time, cancellationToken);
        }

        return turn;
    }

    // The agent may be absent, ready, still starting for a command that was killed, or stopping on request.
    private static async Task<AgentStatus> EnsureReadyAsync(
        LocalFolder folder, CommandContext context, CancellationToken cancellationToken)
    {
        long began = context.Time.GetTimestamp();
        long logStart = 0;
        Process? child = null;
        try
        {
            while (context.Time.GetElapsedTime(began) < StartTimeout)
            {
                if (await LocalAgentUsage.ReadyStatusAsync(folder, cancellationToken) is { } status)
                {
                    return status;
                }

                if (child is { HasExited: true, ExitCode: not (ExitCode.Done or ServeCommand.AlreadyRunning) })
                {
                    throw StartFailure(folder, logStart, child.ExitCode);
                }

                if (child is null or { HasExited: true } && folder.Process is null)
                {
                    logStart = File.Exists(folder.LogFile) ? new FileInfo(folder.LogFile).Length : 0;
                    child?.Dispose();
                    child = null;
                    child = Start(folder, context);
                }

                await PollPause.WaitAsync(began, context.Time, cancellationToken);
            }

            throw new SwarmException(
                ErrorCode.NotReady,
                $"The local agent is not ready after {Quantities.Duration(StartTimeout)}. "
                + "See 'swarm agent logs --local'; stop it with 'swarm agent stop --local --now'.");
        }
        catch (OperationCanceledException) when (child is { HasExited: false })
        {
            Daemonizer.Stop(child.Id);
            await child.WaitForExitAsync(CancellationToken.None)
                .WaitAsync(s_stopTimeout, context.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            child?.Dispose();
        }
    }

    private static Process Start(LocalFolder folder, CommandContext context)
    {
        // Mistakes in the settings are reported here in full; of the agent's log only the last line would be.
        _ = LocalSettings.Read(folder, "", LocalSettings.FileOf(context.Variable), ResolvedAgentConfig.Variables());
        IReadOnlyList<string> self = SelfExecutable.CommandPrefix();
        ProcessStartInfo start = new(self[0], [.. self.Skip(1), "agent", ServeCommand.Name]);
        Daemonizer.Request(start.Environment, folder.LogFile);
        return HostProgram.Start(start);
    }

    private static HostConfigurationException StartFailure(LocalFolder folder, long logStart, int exitCode)
    {
        string reason = LogTail.LastLineSince(folder.LogFile, logStart) ?? $"it exited with {exitCode}";
        reason = reason.StartsWith("swarm: ", StringComparison.Ordinal) ? reason["swarm: ".Length..] : reason;
        return new HostConfigurationException(
            $"The local agent did not start: {reason.TrimEnd('.')}.\nIts log is {folder.LogFile}");
    }
}
