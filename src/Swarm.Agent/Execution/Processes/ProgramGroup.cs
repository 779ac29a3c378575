using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>Runs the programs of one attempt as children of this process, within their common limits.</summary>
internal sealed class ProgramGroup(ProcessRunner runner, GroupSettings settings) : IProgramGroup
{
    /// <summary>The key of a program that only serves the others, and is outside their limits.</summary>
    internal const string HelperKey = "helper";

    private readonly BackgroundWriters? _writers = settings.Outputs?.WritersIn(settings.Folder, runner.Time);
    private readonly Lock _gate = new();
    private Confinement? _confinement;
    private int _running;

    public GroupSettings Settings => settings;

    public GroupStatus Status { get; private set; } = GroupStatus.None;

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        Confinement confinement = Enter();
        ProcessResult? result = null;
        ProgramUsage ofStopped = ProgramUsage.None;
        try
        {
            if (process.Key == HelperKey)
            {
                return await runner.RunAsync(process, cancellationToken);
            }

            (int signals, long start) = (runner.Witness.Count(seesPending: false), runner.Time.GetTimestamp());

            // An idle host would keep the memory of its GPUs.
            result = settings.Gpus.Count > 0
                ? null : await runner.Hosts.TryCallAsync(process, confinement, _writers, cancellationToken);
            if (result is null)
            {
                runner.Hosts.MakeRoom();
                result = await runner.RunAsync(process, confinement, _writers, cancellationToken);
            }

            TimeSpan ran = runner.Time.GetElapsedTime(start);
            await (runner.Skew?.WaitAsync(result, ran, cancellationToken) ?? Task.CompletedTask);
            return runner.Witness.Count() == signals
                ? result : throw new SwarmException(ErrorCode.JobLost, "all processes got SIGTERM, as at a shutdown")
                {
                    Facts = StatusFacts.Of(StatusCause.HostShutDown),
                };
        }
        catch (ProgramStoppedException stopped) when (process.Key != HelperKey)
        {
            ofStopped = stopped.Usage;
            throw;
        }
        finally
        {
            Leave(result, result?.Usage ?? ofStopped);
        }
    }

    /// <inheritdoc cref="ReadSamplesAsync"/>
    internal UsageSample[] ReadSamples() => _confinement?.Sampler?.Series.Read() ?? [];

    public Task<UsageSample[]> ReadSamplesAsync() => Task.FromResult(ReadSamples());

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _confinement, null) is { } confinement
        && (confinement.Cgroup is not null || !Status.IsEmpty)
            ? runner.Limits.ReleaseAsync(confinement, settings.Folder) : default;

    /// <summary>Kills the running programs without a grace period.</summary>
    internal void Kill()
    {
        if (_running > 0 && _confinement is { } confinement)
        {
            runner.Limits.Watch.KillAll(confinement);
        }
    }

    private Confinement Enter()
    {
        lock (_gate)
        {
            _confinement ??= runner.Limits.Take(settings.MemoryBytes, settings.Cores, settings.CgroupPlace);
            _confinement.Grace = settings.Grace;
            _confinement.CheckpointWorkspace = settings.Grace is null ? null : settings.Folder;
            _running++;
            Status = Status with { IsEmpty = false };
            return _confinement;
        }
    }

    private void Leave(ProcessResult? result, ProgramUsage usage)
    {
        lock (_gate)
        {
            Status = new GroupStatus(
                Status.Usage.Plus(usage),
                _writers?.Killed,
                _writers is { HasGivenUp: true },
                Status.WasDiskFull || (result is { ExitCode: 0 } && DiskFailure.IsMentionedIn(result.ErrorTail)),
                --_running == 0 && OrphanReaper.HasNone());
            _confinement?.EndedCpuMicros = Status.Usage.CpuMicros;
        }
    }
}
