namespace Swarm.Model;

/// <summary>
/// The cause of a failure. The numbers are stable and grouped by origin: user (1xx), activity (2xx), data (3xx), peer
/// (4xx), broker (5xx), agent (6xx).
/// </summary>
public enum ErrorCode
{
    /// <summary>No error.</summary>
    None = 0,

    /// <summary>The campaign is invalid; all problems are listed.</summary>
    CampaignInvalid = 100,

    /// <summary>The campaign exceeds a documented limit.</summary>
    CampaignTooLarge = 101,

    /// <summary>Another campaign was submitted under this id.</summary>
    CampaignConflict = 102,

    /// <summary>No campaign has this id.</summary>
    UnknownCampaign = 103,

    /// <summary>No activity has this name.</summary>
    UnknownActivity = 104,

    /// <summary>A data reference cannot be resolved, or escapes its root.</summary>
    BadReference = 105,

    /// <summary>It was canceled.</summary>
    Canceled = 106,

    /// <summary>An activity it depends on failed.</summary>
    Skipped = 107,

    /// <summary>
    /// The caller or the campaign's owner lacks permission: the campaign belongs to another user, or an agent's 'allow'
    /// setting forbids the operation.
    /// </summary>
    NotAllowed = 108,

    /// <summary>Not a failure: the activity waits for its owner to approve or reject it.</summary>
    AwaitsApproval = 109,

    /// <summary>A source, a server or disk space did not come back within the activity's limit on waiting.</summary>
    WaitExpired = 110,

    /// <summary>A restore or recovery of the log has lost a followed campaign, or progress that was seen.</summary>
    LostFromLog = 111,

    /// <summary>The activity would have to start again, but it starts at most once.</summary>
    AlreadyStarted = 112,

    /// <summary>The service that the activity calls has lost its state.</summary>
    ServiceLost = 113,

    /// <summary>The program exited with a nonzero code.</summary>
    ExitCode = 200,

    /// <summary>The program was terminated by a signal.</summary>
    Signal = 201,

    /// <summary>It exceeded its time limit.</summary>
    TimedOut = 202,

    /// <summary>The program succeeded but did not create a declared output.</summary>
    OutputMissing = 203,

    /// <summary>The program could not be started.</summary>
    CannotStart = 204,

    /// <summary>The plugin itself failed.</summary>
    PluginFailed = 205,

    /// <summary>The plugin does not support the request.</summary>
    PluginRefused = 206,

    /// <summary>Several agents were lost while running the activity, so it is not assigned again.</summary>
    Quarantined = 207,

    /// <summary>It exceeded its memory limit and was killed.</summary>
    OutOfMemory = 208,

    /// <summary>No current member holds an input.</summary>
    InputMissing = 300,

    /// <summary>Content does not match its digest.</summary>
    ChecksumMismatch = 301,

    /// <summary>A disk is full.</summary>
    DiskFull = 302,

    /// <summary>A transfer failed and no other source was left.</summary>
    TransferFailed = 303,

    /// <summary>An output has an unsupported type, such as a device or a link that points outside its folder.</summary>
    OutputRejected = 304,

    /// <summary>A peer is unreachable.</summary>
    PeerUnreachable = 400,

    /// <summary>The attempt is no longer open because the activity was reassigned.</summary>
    StaleFence = 401,

    /// <summary>A peer refused, for example for a wrong secret or another protocol version.</summary>
    PeerRefused = 402,

    /// <summary>The broker is unreachable.</summary>
    BrokerUnavailable = 500,

    /// <summary>The pool has no space left.</summary>
    PoolFull = 501,

    /// <summary>The broker refused the request.</summary>
    BrokerRefused = 502,

    /// <summary>The broker cannot guarantee that acknowledged writes survive a power failure.</summary>
    NotDurable = 503,

    /// <summary>The agent that ran it left or failed.</summary>
    AgentLost = 600,

    /// <summary>No current member can run it.</summary>
    NobodyCanRun = 601,

    /// <summary>The agent is draining and accepts no new work.</summary>
    Draining = 602,

    /// <summary>It was released too often.</summary>
    TooManyReleases = 603,

    /// <summary>The agent did not report progress on it before the deadline.</summary>
    NoProgress = 604,

    /// <summary>The agent is not ready yet.</summary>
    NotReady = 605,

    /// <summary>A batch system lost its job, or preempted the nodes on which it ran.</summary>
    JobLost = 606,
}
