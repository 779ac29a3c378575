using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Cli.Agent;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Mcp.Processes;

/// <summary>
/// Runs commands of <c>swarm</c> as child processes, so that neither they nor a campaign program inherit the streams
/// of the protocol.
/// </summary>
internal sealed class CommandRunner(Lazy<string[]> agentFlags, TimeProvider time) : IAsyncDisposable
{
    private const int MaxRunning = 8;

    private readonly SemaphoreSlim _slots = new(MaxRunning);
    private readonly Dictionary<string, string> _variables = new(ResolvedAgentConfig.Variables());

    /// <summary>Runs a command. When this returns or throws, its processes have been ended.</summary>
    /// <exception cref="SwarmException">Too many are running.</exception>
    /// <exception cref="HostConfigurationException">It cannot be started.</exception>
    internal async Task<CommandOutcome> RunAsync(CommandCall call, CancellationToken cancellationToken)
    {
        if (!await _slots.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.NotReady, $"{MaxRunning} calls are running already. Call again when one has ended.");
        }

        try
        {
            using Process command = Start(call);
            command.StandardInput.Close();
            using CancellationTokenSource reading = new(Timeout.InfiniteTimeSpan, time);
            Task<string[]> printed = Task.WhenAll(
                OutputCapture.ReadAsync(command.StandardOutput, _variables, reading.Token),
                OutputCapture.ReadAsync(command.StandardError, _variables, reading.Token));
            int? exitCode = await ExitsAsync(command, call.Timeout, cancellationToken) ? command.ExitCode : null;
            await EndAsync(command);

            // A daemon that has left the session may keep the pipes open.
            reading.CancelAfter(CommandSession.Grace);
            string[] texts = await printed;
            cancellationToken.ThrowIfCancellationRequested();
            return new CommandOutcome(exitCode, texts[0], texts[1]);
        }
        finally
        {
            _slots.Release();
        }
    }

    /// <summary>Waits for the commands that are being stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        for (int i = 0; i < MaxRunning; i++)
        {
            await _slots.WaitAsync(3 * CommandSession.Grace);
        }

        _slots.Dispose();
    }

    private Process Start(CommandCall call)
    {
        IReadOnlyList<string> self = SelfExecutable.CommandPrefix();
        ProcessStartInfo start = new(self[0], [.. self.Skip(1), .. call.Words(agentFlags.Value)])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = call.Folder,

            // A build server would be killed with the session, perhaps while the user's editor is using it.
            Environment = { ["UseSharedCompilation"] = "false", ["MSBUILDDISABLENODEREUSE"] = "1" },
        };
        if (call.Folder is { } folder)
        {
            // Pegasus catalogs often refer to ${PWD}.
            start.Environment["PWD"] = folder;
        }

        // Assistants drop most of the user's variables, and with them the user's choice of these.
        start.Environment.TryAdd("DOTNET_NOLOGO", "1");
        start.Environment.TryAdd("DOTNET_CLI_TELEMETRY_OPTOUT", "1");
        start.Environment.TryAdd("DOTNET_GENERATE_ASPNET_CERTIFICATE", "false");
        CommandSession.Request(start.Environment);
        try
        {
            return HostProgram.Start(start);
        }
        catch (Win32Exception refused)
        {
            throw new HostConfigurationException(
                $"{refused.Message.TrimEnd('.')}. If Swarm was upgraded or moved, restart this server.", refused);
        }
    }

    private async Task EndAsync(Process command)
    {
        if (!command.HasExited)
        {
            Daemonizer.Stop(command.Id);
            if (!await ExitsAsync(command, CommandSession.Grace, CancellationToken.None))
            {
                command.Kill();
            }
        }

        CommandSession.Kill(command.Id);
    }

    private async Task<bool> ExitsAsync(Process command, TimeSpan limit, CancellationToken cancellationToken)
    {
        await command.WaitForExitAsync(cancellationToken).WaitAsync(limit, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return command.HasExited;
    }
}
