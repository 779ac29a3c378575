namespace Swarm.Model;

/// <summary>Why an attempt failed or was lost, more exactly than its <see cref="ErrorCode"/>. More may come.</summary>
public enum StatusCause
{
    /// <summary>The error code says all that is known.</summary>
    None = 0,

    /// <summary>The program, or the interpreter that its first line names, does not exist.</summary>
    MissingProgram = 1,

    /// <summary>The program lacks the execute bit, or is a folder.</summary>
    NotExecutable = 2,

    /// <summary>A script has Windows line endings.</summary>
    LineEndings = 3,

    /// <summary>The program is not an executable for this machine.</summary>
    WrongArchitecture = 4,

    /// <summary>The program's dynamic loader does not exist.</summary>
    MissingLibrary = 5,

    /// <summary>An environment module cannot be loaded.</summary>
    MissingModule = 6,

    /// <summary>The program exited with 0, but its output matched a failure pattern or was not finished.</summary>
    FailurePattern = 7,

    /// <summary>An input does not exist.</summary>
    MissingInput = 8,

    /// <summary>An input was edited during the campaign.</summary>
    ChangedInput = 9,

    /// <summary>A server refused the credentials.</summary>
    AccessDenied = 10,

    /// <summary>A server's TLS certificate is not trusted.</summary>
    UntrustedCertificate = 11,

    /// <summary>The attempt's agent was removed from the swarm.</summary>
    AgentRemoved = 12,

    /// <summary>The attempt's agent was restarted, and the attempt did not survive that.</summary>
    AgentRestarted = 13,

    /// <summary>An operator evicted the attempt's agent.</summary>
    AgentEvicted = 14,

    /// <summary>The attempt's agent or worker did not return within the lease.</summary>
    LeaseEnded = 15,

    /// <summary>The attempt's worker left, or did not return within the lease.</summary>
    WorkerLost = 16,

    /// <summary>The batch job of the attempt, or of its worker, reached its wall time.</summary>
    WallTimeEnded = 17,

    /// <summary>No allocation of a worker group lasts long enough for the activity.</summary>
    AllocationTooShort = 18,

    /// <summary>The batch system has suspended the job of the attempt's worker.</summary>
    WorkerSuspended = 19,

    /// <summary>A linked site was unreachable for too long.</summary>
    SiteUnreachable = 20,

    /// <summary>The link to a site was removed.</summary>
    SiteUnlinked = 21,

    /// <summary>A linked site returned the work, because its quota is used up.</summary>
    SiteQuota = 22,

    /// <summary>The attempt goes on with the program of the one before, whose agent has returned.</summary>
    ProgramKept = 23,

    /// <summary>All processes of the agent's host got SIGTERM, as at a shutdown.</summary>
    HostShutDown = 24,

    /// <summary>The steps on the attempt's worker needed more memory than the worker or its batch job has.</summary>
    WorkerOutOfMemory = 25,

    /// <summary>A launcher such as <c>srun</c> or <c>mpirun</c> could not start or connect its tasks.</summary>
    ParallelLaunch = 26,

    /// <summary>The agent gave the attempt back before its start, because other work held its cores.</summary>
    GivenBack = 27,

    /// <summary>The campaign has begun its safe stop.</summary>
    Stopping = 28,
}
