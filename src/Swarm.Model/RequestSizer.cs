namespace Swarm.Model;

/// <summary>Gives an activity the <see cref="AutomaticLimits"/> that earlier runs suggest for its input.</summary>
/// <remarks>Replay depends on it: a change to its results is a new replicated rule.</remarks>
/// <param name="Memory">The peak memory of earlier runs; null if none was measured.</param>
/// <param name="Time">Their run times at speed 1; null if there are none.</param>
/// <param name="SpeedPermille">The speed of the slowest agent.</param>
internal sealed record RequestSizer(SizeModel? Memory, SizeModel? Time, int SpeedPermille)
{
    // Run times vary with the load of a host, and so get more headroom. Batch systems count in minutes.
    private const int MemoryPercent = 110;
    private const int TimePercent = 150;
    private const long TimeStepMicros = 60_000_000;

    // The peak of a small program is measured least exactly.
    private const long Mebibyte = 1 << 20;
    private const long MinHeadroomBytes = 16 * Mebibyte;
    private const long MinMemoryBytes = 32 * Mebibyte;

    /// <summary>Why an activity cannot have its automatic limits, with the remedy; null if it can.</summary>
    internal static (string What, string Remedy)? FindObstacle(ActivitySpec activity)
    {
        const string Remove = "remove .AutoSize(), or 'autosize' in the profile";
        return activity switch
        {
            { Automatic: AutomaticLimits.None } => null,
            { Automatic: < 0 or > AutomaticLimits.Both } => ("this version does not know how", "upgrade the agent"),
            { Plugin: Expansion.Plugin } => ("it only gathers results", "mark the activities of its body"),
            { Plugin: "dask" or "parsl" or "snakemake" or "cwltool" } => ("its engine fills what it gets", Remove),
            { StartsOnce: true } => ("it cannot start again after a kill", Remove),
            { Automatic: not AutomaticLimits.Time, Resources.MemoryBytes: 0 } =>
                ("it declares no memory as the ceiling", "add .Needs(memory: \"16 GiB\"), or 'memory' in the profile"),
            { Automatic: AutomaticLimits.Memory } => null,
            { Checkpoint: not null } =>
                ("an attempt with a checkpoint does only a part of the work", "size only its memory"),
            _ when RunLimits.TimeOf(activity) is null =>
                ("it declares no time limit as the ceiling", "add .Within(...), or 'time' in the profile"),
            _ => null,
        };
    }

    /// <summary>Whether an activity reads something whose size only an agent can measure, by staging it.</summary>
    internal static bool NeedsMeasuring(ActivitySpec activity) => activity.Inputs.Any(input => input.Ref switch
    {
        DataRef.Output or DataRef.Relative => false,
        DataRef.Uri { Scheme: "file" } => activity.InPlaceBytes == 0,
        _ => true,
    });

    /// <summary>Whether its agent sizes an activity after staging, instead of the log when it becomes ready.</summary>
    internal static bool IsLeftToAgent(ActivitySpec activity) =>
        BatchSystems.Include(activity.Plugin) || NeedsMeasuring(activity);

    /// <summary>The activity with its limits lowered to what an input needs. A size of 0 is unknown.</summary>
    internal ActivitySpec Apply(ActivitySpec declared, long inputBytes)
    {
        (ActivitySpec sized, RunLimits ceiling) = (declared, RunLimits.Of(declared));
        if (Memory?.At(inputBytes) is { IsGuess: false } memory && MemoryFor(memory) is var bytes
            && bytes < ceiling.MemoryBytes)
        {
            sized = sized with { Resources = sized.Resources with { MemoryBytes = bytes } };
        }

        if (Time?.At(inputBytes) is { IsGuess: false } time
            && RoundUp(time.High * TimePercent * 10 / Math.Max(1, SpeedPermille), TimeStepMicros) is var micros
            && micros < ceiling.Micros)
        {
            TimeSpan limit = TimeSpan.FromTicks(micros * TimeSpan.TicksPerMicrosecond);
            sized = BatchSystems.Include(declared.Plugin)
                ? BatchSystems.WithWalltime(sized, limit) : sized with { TimeLimit = limit };
        }

        return sized;
    }

    // The widening of the range is headroom already, so the others only set its minimum.
    private static long MemoryFor(SizeModel.Estimate peak)
    {
        long padded = Math.Max(peak.Top * MemoryPercent / 100, peak.Top + MinHeadroomBytes);
        return RoundUp(Math.Max(Math.Max(peak.High, padded), MinMemoryBytes), Mebibyte);
    }

    private static long RoundUp(long value, long step) => Math.Max(1, (value + step - 1) / step) * step;
}
