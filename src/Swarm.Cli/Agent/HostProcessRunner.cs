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
        ProcessStartInfo start = process.InputPath is { } input
            ? new("/bin/sh", ["-c", "exec \"$@\" < \"$0\"", input, process.FileName, .. process.Arguments])
            : new(process.FileName, process.Arguments);
        start.WorkingDirectory = process.WorkingDirectory;
        try
        {
            ProcessTextOutput run =
                await HostProgram.RunAsync(start, process.TimeLimit ?? s_defaultTimeout, cancellationToken);
            return new ProcessResult(ProcessEnd.Exited, run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError);
        }
        catch (Win32Exception missing)
        {
            return new ProcessResult(ProcessEnd.NotStarted, 0, "", missing.Message);
        }
        catch (TimeoutException)
        {
            return new ProcessResult(ProcessEnd.TimedOut, 0, "", "it timed out");
        }
    }
}
