using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// A capability that older agents lack. An agent lists its features in <c>AgentStatusReply.features</c>, and the SDK
/// refuses to send a campaign or request that uses a feature missing from that list (docs/reference/grpc.md).
/// </summary>
/// <param name="Name">The name on the wire: lower case with hyphens, never changed or reused.</param>
/// <param name="Description">What the user asked for, to complete "does not support …" in the error.</param>
internal sealed record Feature(string Name, string Description)
{
    /// <summary>
    /// The features of a campaign that every agent of the swarm must understand: they need protocol 6 to be active.
    /// </summary>
    internal static IReadOnlyList<Feature> CampaignControls { get; } =
    [
        new("priorities", "priorities")
        {
            IsUsedByCampaign = campaign =>
                campaign.Settings.Priority != 0 || campaign.Activities.Any(activity => activity.Priority != 0),
        },
        new("resume", "resuming a campaign")
        {
            IsUsedByCampaign = campaign => campaign.Settings.ResumeFrom is not null,
            IsUsedByRequest = request => request is V1.ListCampaignsRequest { OwnName.Length: > 0 },
        },
        OfActivity("concurrency-limits", "concurrency limits", activity => activity.Limits.Count > 0),
        OfActivity(
            "retry-policies", "retries with raised limits or a delay", activity => activity.RetryPolicy is not null),
        OfActivity("checkpoints", "checkpoints", activity => activity.Checkpoint is not null),
        OfActivity("optional-outputs", "optional outputs", activity => activity.OptionalOutputs.Count > 0),
        OfActivity("output-patterns", "output patterns", activity => activity.OutputPatterns.Count > 0),
        OfActivity(
            "standard-streams",
            "files for the standard streams",
            activity => (activity.StandardInput ?? activity.StandardOutput ?? activity.StandardError) is not null),
        OfActivity("failure-patterns", "failure patterns", activity => activity.FailurePatterns.Count > 0),
        OfActivity(
            "s3-outputs",
            "outputs to S3",
            activity => activity.Outputs.Any(output => output is DataRef.Uri { Scheme: "s3" })),
        OfActivity("read-only-inputs", "read-only inputs", activity => activity.Inputs.Any(input => input.IsReadOnly)),
    ];

    /// <summary>The features of a campaign that need protocol 7 to be active.</summary>
    internal static IReadOnlyList<Feature> DynamicCampaigns { get; } =
    [
        OfActivity(
            "dynamic-campaigns", "campaigns that grow while they run", activity => activity.Expansion is not null),
        OfActivity("hooks", "hooks", activity => activity.Hook is not null),
        new("approvals", "approvals")
        {
            IsUsedByCampaign = campaign => campaign.Activities.Any(activity => activity.NeedsApproval),
            IsUsedByRequest = request => request is V1.DecideApprovalRequest,
        },
        new("earlier-outputs", "reading the outputs of an earlier campaign")
        {
            IsUsedByCampaign = campaign => campaign.Files.Any(file => file.Source.Length > 0),
        },
    ];

    /// <summary>
    /// Placements and references that name a site, and restrictions on delegation. It needs protocol 8.
    /// </summary>
    internal static Feature Sites { get; } = new("sites", "linked sites")
    {
        IsUsedByCampaign = campaign =>
            campaign.Settings is not { StaysAtSite: false, KeptAtSite.Count: 0 } || campaign.Activities.Any(UsesSites),
        IsUsedByRequest = request => request is V1.OrderSiteRequest or V1.ListSitesRequest,
    };

    /// <summary>
    /// The features of an activity that need protocol 10. An agent of 0.2.0 would run it without them, and would leave
    /// them out of the snapshot of a campaign that has grown.
    /// </summary>
    internal static IReadOnlyList<Feature> ExactActivities { get; } =
    [
        OfActivityOrBody(
            "writable-inputs", "writable copies of inputs", activity => activity.Inputs.Any(input => input.IsWritable)),
        OfActivityOrBody(
            "ordered-gathers",
            "gathering in the order of the items",
            activity => activity is { Plugin: Expansion.Plugin, Arguments: ["gather", "in-order"] }),
        OfActivityOrBody("copies", "copies of results and retiring agents", activity => activity.Copies > 0) with
        {
            IsUsedByRequest = request => request is V1.CopiesRequest or V1.RetireRequest,
        },
    ];

    /// <summary>The features of an activity that need protocol 12, for the same reasons.</summary>
    internal static IReadOnlyList<Feature> Pipelines { get; } =
    [
        OfActivityOrBody("steps", "steps", activity => activity.Step is not null),
        OfActivityOrBody("results-tree", "places in the results tree", activity => activity.Results.Count > 0),
        OfActivityOrBody("forced-activities", "forcing a step to run again", activity => activity.IsForced),
        OfActivityOrBody(
            "environments", "conda, modules, registry images and secrets", EnvironmentOptions.AreUsedBy),
        OfActivityOrBody(
            "survivors",
            "running over the inputs that succeeded",
            activity => activity.Inputs.Any(input => input.IsIfCompleted)),
        OfActivityOrBody("keyed-items", "keys for lines", activity => activity.Expansion?.KeyColumn is not null),
        OfActivityOrBody(
            "file-patterns", "a pattern in ForEachFile", activity => activity.Expansion is { Pattern.Length: > 0 }),
    ];

    /// <summary>The features of an activity that need protocol 20.</summary>
    internal static IReadOnlyList<Feature> Waits { get; } =
    [
        OfActivityOrBody("leases", "setting a lease", activity => activity.Lease is not null),
        OfActivityOrBody("wait-limits", "a limit on waiting", activity => activity.WaitLimit is not null),
    ];

    /// <summary>It needs protocol 22, because an older agent offers the same plugin but cannot run a call.</summary>
    internal static Feature Functions { get; } =
        OfActivityOrBody("functions", "functions in the campaign file", FunctionCalls.IsCall);

    /// <summary>It needs protocol 23, because an older agent cannot decode it.</summary>
    internal static Feature WorkerGroups { get; } =
        OfActivityOrBody("worker-groups", "a step that names a worker group", one => one.Placement.Group is not null);

    /// <summary>It needs protocol 24, because an older agent would end the campaign after its first steps.</summary>
    internal static Feature OpenCampaigns { get; } = new("open-campaigns", "a campaign that takes steps while it runs")
    {
        IsUsedByCampaign = campaign => campaign.Settings.IsOpen,
        IsUsedByRequest = request => request is V1.AppendRequest or V1.ProgramRequest,
    };

    /// <summary>It needs protocol 24, because an older agent would let the campaign go on.</summary>
    internal static Feature FailureLimits { get; } = new("failure-limits", "stopping after a number of failures")
    {
        IsUsedByCampaign = campaign => campaign.Settings.StopAfterFailures != 0,
    };

    /// <summary>It needs protocol 24, because an older agent would find the campaign invalid.</summary>
    internal static Feature RaisedWalltimes { get; } = OfActivityOrBody(
        "raised-walltimes", "retries that raise a walltime without a time limit", BatchSystems.RaisesOnlyWalltime);

    /// <summary>It needs protocol 24, because an older agent cannot decode such a reference.</summary>
    internal static Feature StorageCommands { get; } = OfActivityOrBody(
        "storage-commands",
        "URLs that a command transfers",
        activity => StorageSchemes.AreIn(activity)
            || activity.Expansion?.Bounds?.Data.Any(StorageSchemes.IsMarked) == true);

    /// <summary>It needs protocol 24, because an older agent would give every attempt the declared limits.</summary>
    internal static Feature AutomaticLimits { get; } = OfActivityOrBody(
        "automatic-limits",
        "automatic memory and time limits",
        activity => activity.Automatic != Model.AutomaticLimits.None || activity.InPlaceBytes != 0);

    /// <summary>The features of an activity that need protocol 24.</summary>
    internal static IReadOnlyList<Feature> StartControls { get; } =
    [
        OfActivityOrBody("single-starts", "a step that starts at most once", activity => activity.StartsOnce),
        OfActivityOrBody("pauses", "a delay", activity => activity.Pause is not null),
    ];

    /// <summary>It needs protocol 25, because an older agent would send the results to another site.</summary>
    internal static Feature KeptResults { get; } = new("kept-results", "keeping results at the site")
    {
        IsUsedByCampaign = campaign => campaign.Settings.KeepsResults
            || campaign.Latest.Any(activity => activity.WithBodies().Any(one => one.ReleasesOutputs)),
    };

    /// <summary>The record of how a campaign was started. It needs protocol 12; the SDK leaves it out before.</summary>
    internal static Feature LaunchRecords { get; } = new("launch-records", "recording how a campaign was started")
    {
        IsUsedByCampaign = campaign => campaign.Settings.Launch is not null,
    };

    /// <summary>Every feature of this version. Add one for each addition that an older agent must not ignore.</summary>
    internal static IReadOnlyList<Feature> All { get; } =
    [
        new("strict-campaigns", "refusing campaigns with unknown fields"),
        new("activity-lists",
            "listing activities") { IsUsedByRequest = request => request is V1.ListActivitiesRequest },
        new("step-filters", "selecting activities by step")
        {
            IsUsedByRequest = request => request is V1.ListActivitiesRequest { Step.Length: > 0 },
        },
        new("activity-cancel", "canceling single activities")
        {
            IsUsedByRequest = request => request is V1.CancelActivitiesRequest,
        },
        new("history", "the dashboard and campaign analysis")
        {
            IsUsedByRequest = request =>
                request is V1.TraceRequest or V1.AssignmentRequest or V1.SwarmHistoryRequest or V1.PredictionsRequest,
        },
        new("provenance", "lineage and provenance") { IsUsedByRequest = request => request is V1.ProvenanceRequest },

        // It needs no protocol version: an older agent that skips it in the log runs the campaign in the same way.
        new("metadata", "metadata")
        {
            IsUsedByCampaign = campaign =>
                campaign.Settings.Metadata.Count + campaign.Settings.InputMetadata.Count > 0
                || campaign.Activities.Any(activity => activity.Metadata.Count + activity.OutputMetadata.Count > 0),
        },
        // It needs no protocol version either: an older agent tries only the first source.
        OfActivity(
            "input-mirrors",
            "several sources for an input",
            activity => activity.Inputs.Any(input => input.Mirrors.Count > 0)),
        new("replication", "replicating and backing up the log")
        {
            IsUsedByRequest =
                request => request is V1.PoolStatusRequest or V1.ChangeReplicasRequest or V1.BackupRequest,
        },
        new("archive", "snapshots, deleting campaigns and collecting garbage")
        {
            IsUsedByRequest = request =>
                request is V1.TakeCheckpointRequest or V1.DeleteCampaignRequest or V1.CollectGarbageRequest,
        },
        new("upload-removal", "'swarm data rm'")
        {
            IsUsedByRequest = request => request is V1.CollectGarbageRequest { Upload.Length: > 0 },
        },
        new("restart", "'swarm agent restart'") { IsUsedByRequest = request => request is V1.RestartRequest },
        new("debugging", "'swarm activity debug'") { IsUsedByRequest = request => request is V1.AttemptRequest },
        new("leftovers", "fetching leftovers") { IsUsedByRequest = request => request is V1.LeftoversRequest },
        new("lost-submissions", "'swarm pool lost'") { IsUsedByRequest = request => request is V1.LostRequest },
        new("usage-samples", "an attempt's CPU and memory over time")
        {
            IsUsedByRequest = request => request is V1.AttemptUsageRequest,
        },
        new("health", "'swarm status'"),
        new("retention", "pins, the retention and deleting campaigns by filters")
        {
            IsUsedByRequest =
                request => request is V1.ListFinishedRequest or V1.PinCampaignRequest or V1.RetentionRequest,
        },
        new("policies", "showing and setting the scheduling policy")
        {
            IsUsedByRequest = request => request is V1.ShowPolicyRequest or V1.SetPolicyRequest,
        },
        new("triggers", "triggers")
        {
            IsUsedByRequest =
                request => request is V1.AddTriggerRequest or V1.ListTriggersRequest or V1.OrderTriggerRequest,
        },
        new("data-set-triggers", "triggers for data sets")
        {
            IsUsedByRequest = request => request is V1.TriggerTerms { Sets: not null },
        },
        new("trigger-updates", "updating a trigger")
        {
            IsUsedByRequest = request => request is V1.AddTriggerRequest { IsUpdate: true },
        },
        new("trigger-retries", "retrying the campaigns of a trigger")
        {
            IsUsedByRequest = request => request is V1.ListTriggersRequest { FailedOf.Length: > 0 },
        },
        Sites,
        .. CampaignControls,
        .. DynamicCampaigns,
        .. ExactActivities,
        .. Pipelines,
        LaunchRecords,
        .. Waits,
        Functions,
        WorkerGroups,
        OpenCampaigns,
        .. StartControls,
        FailureLimits,
        KeptResults,
        RaisedWalltimes,
        StorageCommands,
        AutomaticLimits,
    ];

    /// <summary>Whether a campaign uses it; null if no campaign can.</summary>
    internal Func<CampaignGraph, bool>? IsUsedByCampaign { get; init; }

    /// <summary>Whether an activity or one in its bodies uses it; set for the features from protocol 10 on.</summary>
    internal Func<ActivitySpec, bool>? IsUsedByActivity { get; init; }

    /// <summary>Whether a request message of a unary or server-streaming method uses it; null if none can.</summary>
    internal Func<object, bool>? IsUsedByRequest { get; init; }

    private static bool UsesSites(ActivitySpec activity) =>
        activity.StaysAtSite || activity.Placement.Site is not null
        || (activity.Inputs.Count > 0 && activity.Inputs.Any(input => input.Ref is DataRef.At { Place.Site: not null }))
        || (activity.Expansion is { } generator
            && (generator.Body?.Activities ?? []).Concat(generator.Otherwise?.Activities ?? []).Any(UsesSites));

    private static Feature OfActivityOrBody(string name, string description, Func<ActivitySpec, bool> isUsed)
    {
        return OfActivity(name, description, IsUsedBelow) with { IsUsedByActivity = IsUsedBelow };

        bool IsUsedBelow(ActivitySpec activity) => isUsed(activity)
            || (activity.Expansion is { } generator
                && (generator.Body?.Activities ?? []).Concat(generator.Otherwise?.Activities ?? []).Any(IsUsedBelow));
    }

    private static Feature OfActivity(string name, string description, Func<ActivitySpec, bool> isUsed) =>
        new(name, description) { IsUsedByCampaign = campaign => campaign.Activities.Any(isUsed) };
}
