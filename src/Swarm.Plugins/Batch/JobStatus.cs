using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>A job's status as reported by the batch system.</summary>
/// <param name="Id">The job's id; for an element, that of the whole array.</param>
/// <param name="Name">The job's name.</param>
/// <param name="State">The job's state.</param>
internal sealed record JobStatus(string Id, string Name, JobState State)
{
    /// <summary>The array index; null for a single job.</summary>
    internal int? Element { get; init; }

    /// <summary>The id by which this job or element alone is canceled, where that is needed; else null.</summary>
    internal string? ElementId { get; init; }

    /// <summary>The batch system's pending reason, node list or exit reason; may be empty.</summary>
    internal string Note { get; init; } = "";

    /// <summary>What the user can do about the pending reason or the failure; may be empty.</summary>
    internal string Remedy { get; init; } = "";

    /// <summary>Why it failed; <see cref="ErrorCode.None"/> unless it did.</summary>
    internal ErrorCode Code { get; init; }

    /// <summary>The exit code, or the number of the signal for <see cref="ErrorCode.Signal"/>.</summary>
    internal int ExitCode { get; init; }

    /// <summary>Whether the pending reason means that the job can never start.</summary>
    internal bool IsUnsatisfiable { get; init; }

    /// <summary>Its queues, if only their limits or its request can tell whether it will start; else empty.</summary>
    internal string DoubtfulQueues { get; init; } = "";

    /// <summary>Whether it has started, and its processes are stopped until it is resumed.</summary>
    internal bool IsSuspended { get; init; }

    /// <summary>Whether it may have been stopped by Swarm's own warning before its walltime.</summary>
    internal bool MayBeWarned { get; init; }

    /// <summary>Whether it has failed but stays in the queue until it is canceled.</summary>
    internal bool NeedsCancel { get; init; }

    /// <summary>How many listings in a row have lacked it; its status is then the last known one.</summary>
    internal int Absences { get; init; }

    /// <summary>Whether it has ended.</summary>
    internal bool IsFinal => State >= JobState.Completed;

    /// <summary>Applies a wait status: the exit code is in the high byte and the signal in the low one.</summary>
    internal JobStatus EndedWith(int waitStatus) => (waitStatus & 0x7f) is > 0 and int signal
        ? this with { Code = ErrorCode.Signal, ExitCode = signal }
        : this with { Code = ErrorCode.ExitCode, ExitCode = (waitStatus >> 8) & 0xff };
}
