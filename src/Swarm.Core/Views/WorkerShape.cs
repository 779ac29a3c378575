using Swarm.Core.Authorisation;

namespace Swarm.Core.Views;

/// <summary>What one worker can run: its size, and the terms on which its agent uses it.</summary>
/// <param name="Group">The name of its group.</param>
/// <param name="Resources">The resources of one node.</param>
public sealed record WorkerShape(string Group, Resources Resources)
{
    /// <summary>The only owner whose work it gets; empty for all owners.</summary>
    public string Owner { get; init; } = "";

    /// <summary>Whether it sees the agent's root folder.</summary>
    public bool IsShared { get; init; }

    public bool GetsSecrets { get; init; }

    public bool GetsKeptData { get; init; }

    /// <summary>The longest run that a new worker has time for; 0 if there is no known limit.</summary>
    public long LifetimeMicros { get; init; }

    /// <summary>Whether an activity's plugin only starts programs, which a worker can do for it.</summary>
    public static bool IsProgram(ActivitySpec activity) => IsEngine(activity)
        || activity is { Plugin: "shell" or "python" or "function" or "map", Expansion: null, Steers: null }
            and { Service: not { IsCall: true } };

    /// <summary>Whether it is a workflow that runs on one node. The client of another Dask cluster is not.</summary>
    internal static bool IsEngine(ActivitySpec activity) => EngineProjects.IsEngine(activity.Plugin)
        || activity.Plugin == "parsl" || (activity.Plugin == "dask" && !activity.Options.ContainsKey("scheduler"));

    /// <summary>The wall time that an activity needs in one piece, as far as its author has said so.</summary>
    internal static long DeclaredMicros(ActivitySpec activity) => activity.Checkpoint is not null ? 0
        : (long)((activity.TimeLimit ?? activity.ExpectedTime)?.TotalMicroseconds ?? 0);

    /// <summary>
    /// Whether an activity uses software on the agent's file system, or files that it reads meanwhile.
    /// </summary>
    internal static bool NeedsSharing(ActivitySpec activity) => activity.Plugin is "dask" or "parsl"
        || (activity.Options.Count > 0
            && (EnvironmentOptions.HasConda(activity) || activity.Options.ContainsKey(EnvironmentOptions.Modules)));

    /// <summary>Whether it can run an activity; a null owner stands for any.</summary>
    public bool CanRun(CampaignOwner? owner, ActivitySpec activity) =>
        activity.Resources.FitsIn(Resources) && BrokenTerm(owner, activity) is null;

    /// <summary>Why it cannot, as a predicate of "the workers"; null if it can.</summary>
    public string? GetRefusalReason(CampaignOwner? owner, ActivitySpec activity) => BrokenTerm(owner, activity)
        ?? (activity.Resources.FitsIn(Resources) ? null : $"have {Capabilities.Describe(Resources)} each");

    /// <summary>Whether it can run all that another shape can.</summary>
    internal bool Covers(WorkerShape other) =>
        other.Resources.FitsIn(Resources) && this == other with { Resources = Resources };

    private string? BrokenTerm(CampaignOwner? owner, ActivitySpec activity) =>
        !IsProgram(activity) ? "run only programs, functions, task arrays and workflow engines"
        : activity.Placement.Group is { } named && named != Group ? "are not the group that it names"
        : Owner.Length > 0 && owner is not null && owner.Name != Owner ? "are for another owner"
        : !GetsKeptData && activity.StaysAtSite ? "get no data that stays at the site, unless 'keptData' allows it"
        : !GetsSecrets && activity.Options.ContainsKey(EnvironmentOptions.Secrets)
            ? "get no secrets, unless 'secrets' allows it"
        : !IsShared && NeedsSharing(activity)
            ? "need the agent's file system for Dask, Parsl, conda and modules; for the last two, use a container"
        : LifetimeMicros > 0 && DeclaredMicros(activity) > LifetimeMicros
            ? "end sooner than it may take; raise their 'walltime', or give it a checkpoint"
        : null;
}
