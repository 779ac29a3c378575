namespace Swarm.Core.Scheduling.Policies;

/// <summary>An agent that could run some work, and what that would cost there. Times are expected.</summary>
/// <param name="Seat">The agent, with what it already has.</param>
/// <param name="MoveMicros">The time to move the inputs that are not there, in microseconds.</param>
/// <param name="RunMicros">The time to run it there, in microseconds.</param>
/// <param name="DistrustMicros">How long its runs ended badly is held against the agent, in microseconds.</param>
internal readonly record struct Candidate(Seat Seat, long MoveMicros, long RunMicros, long DistrustMicros = 0)
{
    /// <summary>
    /// How long what it leaves there is expected to hold up those that read it elsewhere, in microseconds.
    /// </summary>
    internal long ShipMicros { get; init; }

    /// <summary>Whether <see cref="RunMicros"/> is more than the default for unknown activities.</summary>
    internal bool IsRunKnown { get; init; }

    /// <summary>How long it would hold its resources, in microseconds; null if that is unknown.</summary>
    internal long? KnownMicros => IsRunKnown ? MoveMicros + RunMicros : null;

    /// <summary>Whether it could start at once in the gap before a reservation.</summary>
    internal bool CanBackfill(ReadyWork work) => Seat.CanBackfill(work.Spec.Resources, KnownMicros);

    /// <summary>The time until it would be done, in microseconds.</summary>
    internal long DoneMicros(ReadyWork work) =>
        (CanBackfill(work) ? 0 : Seat.WaitMicros(work.Spec.Resources.MilliCores)) + MoveMicros + RunMicros;

    /// <summary>Whether it could begin there at once, or as good as.</summary>
    internal bool HasRoom(ReadyWork work) => Seat.HasRoom(work.Spec.Resources.MilliCores);
}
