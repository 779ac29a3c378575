using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Cli.Agent;

/// <summary>Runs short host commands, such as version queries, with the caller's environment.</summary>
internal sealed class HostProcessRunner : IProcessRunner
{
    private static readonly TimeSpan s_defaultTimeout = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(process.TimeLimit ?? s_defaultTimeout);
        ProcessStartInfo start = process.InputPath is { } input
            ? new("/bin/sh", ["-c", "exec \"$@\" < \"$0\"", input, process.FileName, .. process.Arguments])
            : new(process.FileName, process.Arguments);
        start.WorkingDirectory = process.WorkingDirectory;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        Process? running = null;
        try
        {
            running = HostProgram.Start(start);
            Task<string> error = running.StandardError.ReadToEndAsync(limit.Token);
            string output = await running.StandardOutput.ReadToEndAsync(limit.Token);
            await running.WaitForExitAsync(limit.Token);
            return new ProcessResult(ProcessEnd.Exited, running.ExitCode, output, await error);
        }
        catch (Win32Exception missing)
        {
            return new ProcessResult(ProcessEnd.NotStarted, 0, "", missing.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new ProcessResult(ProcessEnd.TimedOut, 0, "", "it timed out");
        }
        finally
        {
            if (running is { HasExited: false })
            {
                running.Kill(entireProcessTree: true);
            }

            running?.Dispose();
        }
    }
}
