namespace Swarm.Plugins;

/// <summary>Starts programs, each in a process group of its own, and waits for them.</summary>
public interface IProcessRunner
{
    /// <summary>
    /// Runs a program to completion. At the time limit and on cancellation, the whole process group gets SIGTERM, then
    /// SIGKILL.
    /// </summary>
    /// <exception cref="OperationCanceledException">The run was canceled and all its processes have exited.</exception>
    ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken);
}
