namespace Swarm.Agent.Execution.Context;

/// <summary>Sums the figures of an attempt as it proceeds, so that a failure in any stage reports them.</summary>
internal sealed class RunMeter(TimeProvider time)
{
    internal RunFigures Figures { get; private set; } = RunFigures.None;

    /// <summary>The timestamp at which a measurement starts.</summary>
    internal long Start() => time.GetTimestamp();

    internal long MicrosSince(long start) => (long)time.GetElapsedTime(start).TotalMicroseconds;

    internal void AddStaging(long start, long bytes) => Figures = Figures with
    {
        StagedBytes = Figures.StagedBytes + bytes,
        StagingMicros = Figures.StagingMicros + MicrosSince(start),
    };

    internal void Restore(RunFigures figures) => Figures = figures;

    internal void SetInputBytes(long bytes) => Figures = Figures with { InputBytes = bytes };

    internal void SetGranted(RunLimits limits) => Figures = Figures with { Granted = limits };

    internal void SetEnvironment(string description) => Figures = Figures with { Environment = description };

    internal void SetWorker(string name) => Figures = Figures.OnWorker(name);

    /// <param name="unnoticedMicros">
    /// The delay in noticing a job's end. It must be counted, because the start is computed back from the result.
    /// </param>
    internal void SetRun(long runMicros, ProgramUsage usage, long unnoticedMicros) =>
        Figures = Figures with { RunMicros = runMicros, Usage = usage, KeepMicros = unnoticedMicros };

    internal void AddKeeping(long start) =>
        Figures = Figures with { KeepMicros = Figures.KeepMicros + MicrosSince(start) };
}
