namespace Swarm.Analysis.Findings;

/// <summary>A kind of failure.</summary>
/// <param name="Id">The stable id, listed in docs/reference/analysis.md.</param>
/// <param name="Problem">What went wrong, as a clause.</param>
/// <param name="Advice">What to do about it.</param>
/// <param name="Origin">Where such a fault lies regardless of other evidence.</param>
/// <param name="ChangesCampaign">Whether the remedy changes the campaign, so that a retry would not apply it.</param>
internal sealed record FailureRule(
    string Id, string Problem, string Advice, FaultOrigin Origin = default, bool ChangesCampaign = false)
{
    internal static readonly FailureRule CommandNotFound = new(
        "command-not-found", "a program was not found",
        "Install the program on the agent, correct its name, or run the activity in a container that has it");

    internal static readonly FailureRule NotExecutable = new(
        "not-executable", "a program is not executable",
        "Set its execute bit, or start it through its interpreter", ChangesCampaign: true);

    internal static readonly FailureRule LineEndings = new(
        "line-endings", "a script has Windows line endings", "Convert the script with dos2unix",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule WrongArchitecture = new(
        "wrong-architecture", "a program cannot run on this machine",
        "Build it for the agent's processor, or begin the script with a #! line", ChangesCampaign: true);

    internal static readonly FailureRule CannotStart = new(
        "cannot-start", "its program could not be started", "Follow the remedy in the message");

    internal static readonly FailureRule ParallelLaunch = new(
        "parallel-launch", "its tasks or MPI ranks did not start", "Follow the hint in the message",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule MissingModule = new(
        "missing-module", "a module or package is not installed",
        "Install it on the agent, or name an environment or container that has it");

    internal static readonly FailureRule MissingLibrary = new(
        "missing-library", "a shared library is missing or too old",
        "Install the library on the agent, or run the activity in a container");

    internal static readonly FailureRule ContainerImage = new(
        "container-image", "its container could not be started",
        "Check the image's name and tag, and that the agent has a container runtime and access to the registry");

    internal static readonly FailureRule License = new(
        "license", "a license is not available",
        "Check the license server; use .Limit(name, max) if there are fewer licenses than activities");

    internal static readonly FailureRule OutOfMemory = new(
        "out-of-memory", "out of memory", "Request more memory", ChangesCampaign: true);

    internal static readonly FailureRule GpuMemory = new(
        "gpu-out-of-memory", "out of GPU memory",
        "Reduce the batch or model size, or place the activity on an agent with a larger GPU", ChangesCampaign: true);

    internal static readonly FailureRule TimedOut = new(
        "time-limit", "the time limit was exceeded", "Raise the time limit", ChangesCampaign: true);

    internal static readonly FailureRule DiskFull = new(
        "disk-full", "a disk or quota is full", "Free space on the agent, or raise the quota");

    internal static readonly FailureRule OpenFiles = new(
        "too-many-open-files", "too many open files", "Raise the agent's limit (ulimit -n, or LimitNOFILE in systemd)");

    internal static readonly FailureRule Killed = new(
        "killed", "the program was killed",
        "Check the kernel log of the agent's host for the out-of-memory killer, and request the memory that it needs");

    internal static readonly FailureRule Crashed = new(
        "crashed", "the program crashed", "Debug the program with the inputs of this activity", ChangesCampaign: true);

    internal static readonly FailureRule Terminated = new(
        "terminated", "the program was ended by a signal", "Find out what sent the signal on the agent's host");

    internal static readonly FailureRule BrokenPipe = new(
        "broken-pipe", "a program wrote to a pipe whose reader had exited",
        "If the reader is meant to stop early, as 'head' does, write the first part as { PROGRAM || true; } | head",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule Usage = new(
        "usage-error", "the program rejected its arguments", "Correct the command", FaultOrigin.Activity, true);

    internal static readonly FailureRule Syntax = new(
        "syntax-error", "a script has a syntax error", "Correct the script", FaultOrigin.Activity, true);

    internal static readonly FailureRule Exception = new(
        "unhandled-exception", "the program raised an exception", "Correct the program or its input",
        ChangesCampaign: true);

    internal static readonly FailureRule FileNotFound = new(
        "file-not-found", "the program did not find a file",
        "Correct the path, or declare the file with .Reads(…): an activity starts in an empty folder",
        ChangesCampaign: true);

    internal static readonly FailureRule Permission = new(
        "permission-denied", "the program was denied access to a file",
        "Give the agent's user access, or write into the working directory; inputs are read-only. "
        + "In rootless podman, the user's groups count only with the runtime crun");

    internal static readonly FailureRule Network = new(
        "network", "a host is unreachable", "Check the address, and that the agent can reach it");

    internal static readonly FailureRule Tls = new(
        "tls", "a TLS certificate was rejected", "Install the site's CA certificate on the agent, and check its clock");

    internal static readonly FailureRule Credentials = new(
        "access-denied", "a service refused access",
        "Check that you may read or write there, and that the credentials or the signed URL have not expired");

    internal static readonly FailureRule Temporary = new(
        "temporary-failure", "the program reported a temporary failure", "Allow retries with .Retry(3)");

    internal static readonly FailureRule FailurePattern = new(
        "failure-pattern", "its output matched a failure pattern",
        "Correct the cause, or the pattern of .FailsOn(…)", ChangesCampaign: true);

    internal static readonly FailureRule ExitCode = new(
        "exit-code", "the program exited with an error", "Correct the program or its input", ChangesCampaign: true);

    internal static readonly FailureRule MissingOutput = new(
        "missing-output", "a declared output was not created",
        "Make the name in .Writes(…) match the file that the program creates, or use .MayWrite(…)",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule NotGenerated = new(
        "not-generated", "the activities that it was to add were refused",
        "Correct the program that writes its input, or the limit that the message names", FaultOrigin.Activity, true);

    internal static readonly FailureRule RejectedOutput = new(
        "rejected-output", "an output cannot be stored or published", "Follow the remedy in the message",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule MissingInput = new(
        "missing-input", "an input does not exist", "Create the input, or correct its reference");

    internal static readonly FailureRule ChangedInput = new(
        "changed-input", "an input was edited during the campaign", "Finish editing it", FaultOrigin.Activity, true);

    internal static readonly FailureRule BadReference = new(
        "bad-reference", "a data reference cannot be used", "Correct the reference", FaultOrigin.Activity, true);

    internal static readonly FailureRule Checksum = new(
        "checksum-mismatch", "an input does not match its digest",
        "Check whether the source changed; then restore it or update the digest");

    internal static readonly FailureRule Transfer = new(
        "transfer-failed", "a transfer failed", "Check the source or the destination, and the network path to it");

    internal static readonly FailureRule NotAllowed = new(
        "not-allowed", "the operation is not allowed", "Ask the agent's operator for the permission");

    internal static readonly FailureRule PluginRefused = new(
        "plugin-refused", "its plugin refused it", "Correct the activity's options",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule PluginFailed = new(
        "plugin-failed", "its plugin failed", "Check the plugin with 'swarm plugin check' on the agent");

    internal static readonly FailureRule JobLost = new(
        "job-lost", "its work was lost or canceled",
        "Read the agent's log; a long program that is often interrupted needs .Checkpoint(…)", FaultOrigin.Swarm);

    internal static readonly FailureRule WorkerLost = new(
        "worker-lost", "its worker was lost or stopped",
        "Find out what ended the worker or its batch job; a long program that meets this often needs .Checkpoint(…)",
        FaultOrigin.Swarm);

    internal static readonly FailureRule WorkerOutOfTime = new(
        "worker-lost", "its worker ran out of time",
        "Use .Within(…) so that it gets a worker with enough time, or .Checkpoint(…)", FaultOrigin.Swarm);

    internal static readonly FailureRule WorkerOutOfMemory = new(
        "worker-out-of-memory", "its worker ran out of memory",
        "Request each step's memory with .Needs(memory: \"…\"), or raise 'swarm worker set GROUP --memory SIZE'",
        FaultOrigin.Activity, true);

    internal static readonly FailureRule Outlasted = new(
        "allocation-too-short", "no allocation lasts long enough",
        "Raise the limit with 'swarm worker set GROUP --walltime TIME', or use .Checkpoint(…)", FaultOrigin.Swarm);

    internal static readonly FailureRule AlreadyStarted = new(
        "already-started", "it starts at most once, and would have to start again",
        "If another start is safe, name it in 'swarm campaign retry' or --rerun", FaultOrigin.Swarm);

    internal static readonly FailureRule ServiceLost = new(
        "service-lost", "its service has lost its state",
        "See why the service has ended; one that is Replayable() or Stateless() starts again", FaultOrigin.Swarm);

    internal static readonly FailureRule WaitExpired = new(
        "wait-expired", "an outage lasted longer than its wait",
        "Bring back what it waited for; .WaitsUpTo(…) allows a longer wait", FaultOrigin.Swarm);

    internal static readonly FailureRule CrashesAgents = new(
        "crashes-agents", "several agents were lost while they ran it",
        "Check whether it exhausts or crashes its host, and request the memory that it needs", FaultOrigin.Activity);

    internal static readonly FailureRule Infrastructure = new(
        "infrastructure", "the swarm could not run it", "Check the agents and the broker", FaultOrigin.Swarm);

    /// <summary>The rule for an expired wait, in words that name what was awaited.</summary>
    internal static FailureRule ExpiredFor(Wait wait)
    {
        string awaited = AnalysisScope.Line(wait.Awaited);
        string remedy = wait switch
        {
            { Kind: WaitKind.Disk } => "Free some space",
            { Kind: WaitKind.Server } when Uri.IsWellFormedUriString(wait.Subject, UriKind.Absolute) =>
                $"Check the address, or bring {awaited} back",
            _ => $"Bring {awaited} back",
        };
        return WaitExpired with
        {
            Problem = $"the wait for {awaited} expired",
            Advice = $"{remedy}; .WaitsUpTo(…) allows a longer wait",
        };
    }

    /// <summary>The same rule in words that name the batch system or the linked site, if one took part.</summary>
    internal FailureRule WordedFor(bool isBatchJob, string? site)
    {
        if (this == JobLost && isBatchJob)
        {
            return this with
            {
                Problem = "the batch system lost or canceled its job",
                Advice = "Check the job in the batch system; a program that is preempted needs .Checkpoint(…)",
            };
        }

        if (this == PluginRefused && site is not null)
        {
            return this with
            {
                Problem = $"it was refused or canceled at site '{site}'",
                Advice = $"{Advice}, or ask that site's operator",
            };
        }

        return this == PluginRefused && isBatchJob
            ? this with { Problem = "its plugin or batch system refused it" } : this;
    }
}
