namespace Swarm.Core.Primitives;

/// <summary>
/// The versions of the replicated rules and of the peer protocol. A swarm has one active version, which its log
/// determines. A new replicated rule gets a new number here and applies only to entries after that number's activation,
/// so an old log replays to the same state (docs/compatibility.md).
/// </summary>
public static class ProtocolVersion
{
    /// <summary>The first released version. Its founding and joining entries name no version.</summary>
    public const int Oldest = 4;

    /// <summary>
    /// The founding entry carries the <c>ReplayLimits</c>, and <c>Capabilities.AnyPlace</c> is honoured.
    /// </summary>
    public const int FoundingLimits = 5;

    /// <summary>
    /// Campaigns can have priorities, concurrency limits, checkpoints and retry policies, can resume another, and
    /// single activities can be canceled.
    /// </summary>
    public const int CampaignControls = 6;

    /// <summary>Agents sign snapshots of the replicated state, and finished campaigns move to the archive.</summary>
    public const int Snapshots = 7;

    /// <summary>
    /// From the next view on, the proposer rotates, and the work that it assigns to itself is limited.
    /// </summary>
    public const int RotatingProposer = 7;

    /// <summary>Campaigns can grow while they run, and can have approvals and hooks.</summary>
    public const int DynamicCampaigns = 7;

    /// <summary>Triggers start campaigns for new files and on a schedule.</summary>
    public const int Triggers = 7;

    /// <summary>Linked sites delegate activities to each other.</summary>
    public const int Federation = 8;

    /// <summary>An operator sets the scheduling policy through the log, and an adviser can reorder the queue.</summary>
    public const int SchedulingObjectives = 8;

    /// <summary>A campaign ends with the entry that makes its last activity final, by any transition.</summary>
    public const int CampaignEnds = 9;

    /// <summary>
    /// All lost results that are still needed are computed again together, after a wait for their holder, and without
    /// using up their readers' attempts.
    /// </summary>
    public const int LostOutputs = 10;

    /// <summary>An approval counts only for what was approved, after a resume and after a recomputation.</summary>
    public const int ExactApprovals = 10;

    /// <summary>The hooks of a block follow all its activities, and not only its join.</summary>
    public const int BlockHooks = 10;

    /// <summary>An activity can have writable inputs, and a block can gather in the order of its items.</summary>
    public const int ExactActivities = 10;

    /// <summary>Results are kept on several agents, as an activity or an operator's setting asks.</summary>
    public const int Copies = 10;

    /// <summary>A retry runs completed activities again whose outputs are lost.</summary>
    public const int RetryOfLosses = 10;

    /// <summary>Activities run again if a result that they read is made again with other content.</summary>
    public const int OutdatedReaders = 10;

    /// <summary>The change that completes an activity has the warning of its result as its message.</summary>
    public const int Warnings = 11;

    /// <summary>
    /// An activity can name its step and the places of its results, and can be forced to run. A campaign can record how
    /// it was started.
    /// </summary>
    public const int Pipelines = 12;

    /// <summary>A joiner can take over a swarm in which no member answers a loss claim.</summary>
    public const int Takeover = 13;

    /// <summary>A hook of the end that was in progress during a retry runs again if the retry succeeds.</summary>
    public const int LateSuccess = 13;

    /// <summary>If an outdated result is not made again, the results that were made from it are withdrawn.</summary>
    public const int UnreplacedResults = 14;

    /// <summary>An activity stays forced in resumed campaigns until it has completed.</summary>
    public const int UnfinishedReruns = 14;

    /// <summary>Campaigns can be pinned, and an operator's retention deletes old ones.</summary>
    public const int Retention = 15;

    /// <summary>The size limit also deletes campaigns whose outputs take no room of their own.</summary>
    public const int RetentionOfReused = 16;

    /// <summary>Triggers fire for data sets, name the versions of their files, and can be updated.</summary>
    public const int DataSetTriggers = 17;

    /// <summary>A delegated attempt has the number, the checkpoint and the finished elements of its activity.</summary>
    public const int ContinuedDelegations = 17;

    /// <summary>A hosted campaign is removed when its origin no longer needs it.</summary>
    public const int HostedLifetime = 17;

    /// <summary>An agent offers its workers' resources, and a lost worker is no failure of the agent.</summary>
    public const int Workers = 18;

    /// <summary>A resume compares the user's files by staged name and content, wherever they are.</summary>
    public const int MovedFiles = 19;

    /// <summary>An attempt has a lease, during which it outlives its holder's membership.</summary>
    public const int Leases = 20;

    /// <summary>Work waits for a source, a server or disk space until a deadline, without using up attempts.</summary>
    public const int Waits = 20;

    /// <summary>An agent's speed is measured only against other agents' runs of the same kind.</summary>
    public const int LikeWork = 20;

    /// <summary>Suspicions and view votes travel over the rings, which avoid pairs without a link.</summary>
    public const int RingMembership = 21;

    /// <summary>
    /// Joiners, reported members and silent holders of data are probed, and a lone member gives way. An agent does so
    /// whatever version is active, except in the replay of an older build's recording.
    /// </summary>
    public const int Probes = 21;

    /// <summary>On an operator's standing order, the broker's host chooses a standby and the replicas.</summary>
    public const int AutomaticReplication = 22;

    /// <summary>The revocation of an issuer can spare the agents that it enrolled.</summary>
    public const int SparedAgents = 22;

    /// <summary>An offer of workers can withdraw shapes and name problems, and an activity can name a group.</summary>
    public const int WorkerGroups = 23;

    /// <summary>A step avoids a node where it keeps failing, and a missing program is sought on others.</summary>
    public const int BadNodes = 23;

    /// <summary>The owner of a campaign that another site delegates can be sandboxed.</summary>
    public const int SandboxedGuests = 24;

    /// <summary>A replica of the log that has lost its store is rebuilt under its agent's name.</summary>
    public const int RebuiltReplicas = 24;

    /// <summary>A campaign can stop after a number of failed activities.</summary>
    public const int FailureLimits = 24;

    /// <summary>A resume ignores the options that only request resources or a place.</summary>
    public const int RequestOptions = 24;

    /// <summary>A retry can raise the walltime of a batch job that has no time limit.</summary>
    public const int RaisedWalltimes = 24;

    /// <summary>The ledger decides by the facts of an outcome or a note, and no longer reads its text.</summary>
    public const int TypedStatus = 24;

    /// <summary>A result can carry the small value of a function, which is then never lost.</summary>
    public const int LoggedValues = 24;

    /// <summary>The holder of a canceled attempt reports what it used.</summary>
    public const int CanceledUsage = 24;

    /// <summary>Reuse compares a function's call by its key, which covers only the code that it can reach.</summary>
    public const int CallKeys = 24;

    /// <summary>A campaign can stay open for the steps that its program appends.</summary>
    public const int OpenCampaigns = 24;

    /// <summary>An activity can start at most once, or wait for a time.</summary>
    public const int StartControls = 24;

    /// <summary>An agent that returns after a lease gets the activity again, unless another has taken it.</summary>
    public const int KeptRuns = 24;

    /// <summary>Work that an agent has given up because it was stopped does not avoid that agent afterwards.</summary>
    public const int BlamelessStops = 24;

    /// <summary>A trigger can exempt the campaigns that wait for an absent host from its concurrency limit.</summary>
    public const int ExemptWaits = 24;

    /// <summary>An agent can leave the size of its batch jobs to the batch system. They hold no cores there.</summary>
    public const int ClusterJobs = 24;

    /// <summary>The first run of a kind counts with its real time for how much an agent may prefetch.</summary>
    public const int UnseenKinds = 24;

    /// <summary>An agent can give back an attempt that it has not started, which counts as no requeue.</summary>
    public const int GivenBackRuns = 24;

    /// <summary>A reference can be a URL with any scheme, and its activity needs an agent that offers that.</summary>
    public const int StorageCommands = 24;

    /// <summary>Estimates use the sizes of inputs and the runs that were killed, and limits can be automatic.</summary>
    public const int InputSizes = 24;

    /// <summary>A snapshot follows the activation of a version, so that no start replays the older rules.</summary>
    public const int ActivationSnapshots = 25;

    /// <summary>
    /// No two unfinished campaigns of one name and owner have the same step that starts at most once, and a resume
    /// closes the open campaign whose work it continues.
    /// </summary>
    public const int RepeatedRuns = 25;

    /// <summary>A trigger waits longer for unseen writers, and a file's new version supersedes its campaign.</summary>
    public const int UnseenWriters = 25;

    /// <summary>What is computed from data that is kept at a site can be kept there too.</summary>
    public const int KeptResults = 25;

    /// <summary>A snapshot rewrites a pack of the archive without the campaigns that have left it.</summary>
    public const int RewrittenPacks = 25;

    /// <summary>A step records what its program had seen and awaited, and a resume follows those awaits.</summary>
    public const int SeenResults = 25;

    /// <summary>
    /// A canceled campaign lets its program clean up, and one whose detached program has failed stays open.
    /// </summary>
    public const int SafeStops = 25;

    /// <summary>One campaign has an instrument at a time, and an agent keeps the cores of a loop.</summary>
    public const int Instruments = 25;

    /// <summary>The calls of a service go to its holder, in order and without an auction.</summary>
    public const int Services = 25;

    /// <summary>Workers also run Snakemake, CWL, Dask and Parsl.</summary>
    public const int WorkerEngines = 25;

    /// <summary>
    /// The version of the previous release, which is the oldest under which this build works. On an older log an agent
    /// only joins and activates a newer version.
    /// </summary>
    public const int Previous = 24;

    /// <summary>The highest version that this build supports.</summary>
    public const int Latest = 25;
}
