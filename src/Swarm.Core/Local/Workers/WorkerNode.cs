using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>A connected worker and its free resources.</summary>
internal sealed class WorkerNode(AgentInput.WorkerJoined joined, long number, Instant since)
{
    private const long AvoidMicros = 60_000_000;

    internal string Name => joined.Name;

    internal string Host { get; } = WorkerNames.HostOf(joined.Name);

    internal WorkerShape Shape => joined.Shape;

    /// <summary>Its place in the order of filling: GPUs are spared, and the newest workers become idle first.</summary>
    internal (int Gpus, long Number) Rank => (Shape.Resources.Gpus, number);

    internal Resources Free { get; set; } = joined.Shape.Resources;

    /// <summary>It gets no work before this time.</summary>
    internal Instant PausedUntil { get; set; }

    /// <summary>When a run last began beside another; null if none has.</summary>
    internal Instant? SharedAt { get; set; }

    /// <summary>The activity of its last run, if that found the disk full.</summary>
    internal ActivityId? TooLarge { get; set; }

    /// <summary>How many runs have failed since its last success.</summary>
    internal int Failures { get; set; }

    /// <summary>How long a run has worked until this worker's end, which a suspension delays.</summary>
    internal long WorkedMicros(Instant began, Instant ended) => joined.RemainingMicros == 0 ? ended.Since(began)
        : Math.Min(ended.Since(began), joined.RemainingMicros - began.Since(since));

    /// <summary>Whether a run had nearly all of this worker's time.</summary>
    internal bool IsWhole(long workedMicros) => workedMicros >= joined.RemainingMicros / 10 * 9;

    /// <summary>Whether it could run an activity if it had nothing else to do.</summary>
    internal bool CouldRun(WorkerDemand demand, Instant now)
    {
        // A broken node is always the free one, and would use up every retry.
        if (demand.FailedOn is { } failed && failed.TryGetValue(this, out Instant at)
            && now.Since(at) < AvoidMicros * Math.Max(1, Failures))
        {
            return false;
        }

        // An estimate that no worker had time for could never be corrected by a run.
        long micros = Math.Max(
            WorkerShape.DeclaredMicros(demand.Spec), Math.Min(demand.ExpectedMicros, joined.RemainingMicros / 2));
        return (joined.RemainingMicros == 0 || now.Since(since) + micros <= joined.RemainingMicros)
            && Shape.CanRun(demand.Owner, demand.Spec) && demand.Avoided?.Contains(Host) != true;
    }
}
