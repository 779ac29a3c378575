namespace Swarm.Core.Policies;

/// <summary>An agent that could run an activity, with the estimated costs in microseconds.</summary>
/// <param name="Worker">The agent's remaining capacity.</param>
/// <param name="MoveMicros">The time to fetch the missing inputs.</param>
/// <param name="RunMicros">The run time.</param>
/// <param name="BackoffMicros">The agent's remaining failure backoff.</param>
internal readonly record struct Candidate(
    WorkerCapacity Worker, long MoveMicros, long RunMicros, long BackoffMicros = 0)
{
    /// <summary>How long transferring its outputs would delay readers at other agents, in microseconds.</summary>
    internal long ShipMicros { get; init; }

    /// <summary>Whether <see cref="RunMicros"/> is more than the default for unknown activities.</summary>
    internal bool IsRunKnown { get; init; }

    /// <summary>The learned chance that the run fails there, in thousandths.</summary>
    internal int FailurePermille { get; init; }

    /// <summary>How long it would hold its resources, in microseconds; null if that is unknown.</summary>
    internal long? KnownMicros => IsRunKnown ? MoveMicros + RunMicros : null;

    /// <summary>Whether it could start at once in the gap before a reservation.</summary>
    internal bool CanBackfill(ReadyWork work) => Worker.CanBackfill(work.Spec.Resources, KnownMicros);

    /// <summary>The time until it would be done, in microseconds.</summary>
    internal long DoneMicros(ReadyWork work) => (CanBackfill(work) ? 0 : WaitMicros(work)) + MoveMicros + RunMicros;

    /// <summary>How long it would wait there for cores, in microseconds.</summary>
    internal long WaitMicros(ReadyWork work) =>
        Worker.Submits(work.Spec) ? 0 : Worker.WaitMicros(work.Spec.Resources.MilliCores);

    /// <summary>Whether it could start there without waiting for cores.</summary>
    internal bool HasRoom(ReadyWork work) =>
        Worker.Submits(work.Spec) || Worker.HasRoom(work.Spec.Resources.MilliCores);
}
