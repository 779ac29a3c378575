using Swarm.Agent.Execution.Cgroups;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

// Podman, whose container is no child of the process that is started.
internal sealed partial class ProcessRunner
{
    // Podman may be killed while its container goes on.
    private async ValueTask<ProcessResult> RunContainerAsync(
        ProcessSpec process, ConmonSpec spec, Confinement confinement, CancellationToken cancellationToken)
    {
        using ConmonProcess conmon = new(spec.PidFile, spec.LimitBytes, confinement);
        long start = time.GetTimestamp();
        TimeSpan? stoppedAfter = null;
        ProcessResult result;
        try
        {
            // The container is measured before the signal reaches it.
            using CancellationTokenSource stop = new();
            await using CancellationTokenRegistration measuring = cancellationToken.Register(() =>
            {
                conmon.MeasureBeforeKill();
                stoppedAfter = time.GetElapsedTime(start);
                if (HasGrace())
                {
                    conmon.Terminate();
                }

                stop.Cancel();
            });
            result = await RunProcessAsync(process, confinement, null, stop.Token);
        }
        catch (OperationCanceledException)
        {
            conmon.MeasureBeforeKill();
            await GiveGraceAsync();
            await RunAsync(spec.Removal, CancellationToken.None);
            throw new ProgramStoppedException(conmon.Seen, cancellationToken);
        }

        if (result.End is ProcessEnd.TimedOut or ProcessEnd.Signaled)
        {
            conmon.MeasureBeforeKill();
            stoppedAfter ??= result.End == ProcessEnd.TimedOut ? process.TimeLimit : null;
            await GiveGraceAsync();
            await (spec.HasShell ? conmon.KillBelowFirstAsync(time) : default);
            await RunAsync(spec.Removal, CancellationToken.None);
        }

        ProgramUsage usage = await conmon.WaitAsync(time);
        return usage == ProgramUsage.None ? result : result with { Usage = usage };

        // The shell passes a stop signal on only once.
        bool HasGrace() => spec.HasShell && confinement.Grace is not null;

        ValueTask GiveGraceAsync() => !HasGrace() ? default : conmon.StopAsync(
            confinement.Grace!.Value - (time.GetElapsedTime(start) - stoppedAfter ?? TimeSpan.Zero), time);
    }
}
