using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// How much later than a program its signal witness may get a SIGTERM that goes to all processes. The wait takes time
/// from the next program, so it grows with the run time. If a program is signaled alone, or earlier than this wait
/// covers, its exit code counts.
/// </summary>
/// <param name="isPreemptible">Whether a batch system may send it. Some begin with the youngest process.</param>
internal sealed class SignalSkew(bool isPreemptible, TimeProvider time)
{
    private static readonly TimeSpan s_max = TimeSpan.FromSeconds(1);
    private static readonly string[] s_jobs = ["SLURM_JOB_ID", "PBS_JOBID", "LSB_JOBID", "FLUX_JOB_ID", "_CONDOR_SLOT"];

    private long _terminatedAt;

    internal bool IsPreemptible => isPreemptible;

    /// <summary>How long a sender usually takes to go through all processes.</summary>
    internal TimeSpan Usual => isPreemptible ? s_max / 10 : TimeSpan.Zero;

    internal static bool IsInBatchJob(Func<string, string?> variable) => s_jobs.Any(name => variable(name) is not null);

    /// <summary>Notes this process's own signal, whose sender may still be going through the others.</summary>
    internal void OnTerminated() => Volatile.Write(ref _terminatedAt, time.GetTimestamp());

    internal async Task WaitAsync(ProcessResult result, TimeSpan ran, CancellationToken cancellationToken)
    {
        await Task.Delay(After(result, ran), time, cancellationToken);
        if (Volatile.Read(ref _terminatedAt) is not 0 and long at
            && (2 * s_max) - time.GetElapsedTime(at) is { Ticks: > 0 } rest)
        {
            await Task.Delay(rest, time, cancellationToken);
        }
    }

    /// <summary>
    /// The usual time, kept between a hundredth and a tenth of the run time. A program that a stop signal has ended
    /// gets the longest wait.
    /// </summary>
    internal TimeSpan After(ProcessResult result, TimeSpan ran) =>
        JobSignals.HasEnded(result.End == ProcessEnd.Signaled ? result.ExitCode : null, result.ExitCode) ? s_max
        : new(Math.Min(s_max.Ticks, Math.Max(ran.Ticks / 100, Math.Min(Usual.Ticks, ran.Ticks / 10))));
}
