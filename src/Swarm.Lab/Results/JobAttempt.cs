namespace Swarm.Lab.Results;

/// <summary>One attempt of a job, in seconds.</summary>
/// <param name="Began">When it began to run; null if it is not known to have run.</param>
/// <param name="Ended">When it ended or was revoked, or the end of the run.</param>
internal sealed record JobAttempt(JobEvent Assignment, double Ready, double? Began, double Ended, bool IsCompleted)
{
    internal double Assigned => Assignment.Seconds;

    /// <summary>Why it ended without a result.</summary>
    internal ErrorCode Code { get; init; }
}
