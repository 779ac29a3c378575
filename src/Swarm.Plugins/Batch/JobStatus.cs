using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>What a batch system says of a job.</summary>
/// <param name="Id">Its id; that of the whole array for an element.</param>
/// <param name="Name">The name it was given.</param>
/// <param name="State">Where it stands.</param>
internal sealed record JobStatus(string Id, string Name, JobState State)
{
    /// <summary>The element of an array; null for a job that is none.</summary>
    internal int? Element { get; init; }

    /// <summary>The id by which this job or element alone is canceled, where that is needed; else null.</summary>
    internal string? ElementId { get; init; }

    /// <summary>Why it waits, where it runs, or why it ended, in the batch system's own words; may be empty.</summary>
    internal string Note { get; init; } = "";

    /// <summary>Why it failed; <see cref="ErrorCode.None"/> unless it did.</summary>
    internal ErrorCode Code { get; init; }

    /// <summary>The exit code, or the number of the signal for <see cref="ErrorCode.Signal"/>.</summary>
    internal int ExitCode { get; init; }

    /// <summary>Whether it waits for what will never come, as the batch system says.</summary>
    internal bool IsHopeless { get; init; }

    /// <summary>Whether it has failed but stays in the queue until it is canceled.</summary>
    internal bool NeedsCancel { get; init; }

    /// <summary>How many listings in a row have lacked it; its status is then the last known one.</summary>
    internal int Absences { get; init; }

    /// <summary>Whether it has ended.</summary>
    internal bool IsFinal => State >= JobState.Completed;

    /// <summary>The status of a program's end as the kernel reports it: exit code above, signal below.</summary>
    internal JobStatus EndedWith(int waitStatus) => (waitStatus & 0x7f) is > 0 and int signal
        ? this with { Code = ErrorCode.Signal, ExitCode = signal }
        : this with { Code = ErrorCode.ExitCode, ExitCode = (waitStatus >> 8) & 0xff };
}
