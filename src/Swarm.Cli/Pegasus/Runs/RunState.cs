using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The progress of a planned workflow.</summary>
/// <param name="Uuid">The workflow's id.</param>
/// <param name="Name">The base name of its files.</param>
/// <param name="Jobs">Its jobs by state.</param>
internal sealed record RunState(Guid Uuid, string Name, JobCounts Jobs)
{
    private const int MaxNamedHooks = 5;

    public RunPhase Phase { get; init; }

    /// <summary>The ids of its campaigns. Each resumes the one before it.</summary>
    public IReadOnlyList<string> Campaigns { get; init; } = [];

    /// <summary>The agents that were given the campaigns; null for the local agent of <see cref="Host"/>.</summary>
    public string? Agent { get; init; }

    /// <summary>The machine on which it was started.</summary>
    public string Host { get; init; } = "";

    public DateTimeOffset Started { get; init; }

    /// <summary>The process id of the last monitor that reached the agent.</summary>
    public int Monitor { get; init; }

    /// <summary>How often a monitor of this run was lost.</summary>
    public int Restarts { get; init; }

    /// <summary>The first few running activities, each with the time at which it entered its state.</summary>
    public IReadOnlyList<RunningJob> Running { get; init; } = [];

    /// <summary>Why it failed, if the reason is not a job's failure.</summary>
    public string? Problem { get; init; }

    /// <summary>What the user should know about the saved outputs and the hooks.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The state after a failure outside the jobs, which counts as that of the job for the outputs.</summary>
    internal RunState Failed(string problem) => this with
    {
        Phase = RunPhase.Failure,
        Problem = problem,
        Running = [],
        Jobs = Jobs with { Ready = 0, Queued = 0, Failed = Jobs.Failed + 1 },
    };

    /// <summary>The state after a success. Only hooks can have failed, and they do not fail the workflow.</summary>
    internal RunState Succeeded(IReadOnlyList<CampaignEvent> failedHooks) => this with
    {
        Phase = RunPhase.Success,
        Jobs = new(Jobs.Total, 0, 0, Jobs.Total - failedHooks.Count, failedHooks.Count),
        Warnings =
        [
            .. Warnings,
            .. failedHooks.OrderBy(hook => hook.Number).Take(MaxNamedHooks)
                .Select(hook => $"the hook '{hook.Activity}' failed: {hook.Message.ReplaceLineEndings(" ")}"),
        ],
    };

    /// <summary>An activity that an agent is running.</summary>
    internal sealed record RunningJob(string Name, string Agent, DateTimeOffset Since);
}
