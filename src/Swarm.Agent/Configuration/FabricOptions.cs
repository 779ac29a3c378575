namespace Swarm.Agent.Configuration;

/// <summary>Settings of the data plane: where an agent stores data and how it transfers it.</summary>
public sealed record FabricOptions
{
    /// <summary>
    /// The agent's root directory. It contains <c>AGENT://path</c> references, campaign folders and the content store.
    /// It needs space for the activities' outputs. For batch jobs, the compute nodes must share it.
    /// </summary>
    public required string Root { get; init; }

    /// <summary>
    /// Whether <c>AGENT:///path</c> may name any file that the agent's user can read. Default false. It avoids copying
    /// data below the root, but lets every user of the swarm read those files.
    /// </summary>
    public bool AllowAbsolute { get; init; }

    /// <summary>
    /// The folders, besides the root, whose files <c>file:///path</c> may name. Default: none. Every campaign can read
    /// the listed folders.
    /// </summary>
    public IReadOnlyList<string> AllowedFileRoots { get; init; } = [];

    /// <summary>
    /// The size limit of the content store in bytes, enforced by LRU eviction. Default: the disk's capacity, less an
    /// eighth of it or 1 GiB, whichever is smaller. Content in use and this agent's outputs of unfinished campaigns are
    /// never evicted; if nothing can be, attempts fail and are retried elsewhere. A higher limit uses more disk and
    /// avoids refetching and recomputing. The shared copies of large inputs do not count towards it.
    /// </summary>
    public long? ContentMaxBytes { get; init; }

    /// <summary>
    /// Whether this agent keeps copies of other agents' results, for <c>Copies</c>, <c>swarm data copies</c> and
    /// <c>swarm agent retire</c>. Default true. Turn it off on a host with a small disk. If it is the gateway to a
    /// linked site, it then passes the results from that site on to another agent.
    /// </summary>
    public bool KeepCopies { get; init; } = true;

    /// <summary>
    /// How long after a change of the members the copies of results are counted and restored. Default 5 min. A lower
    /// value restores them sooner, but copies a rebooting agent's results for nothing.
    /// </summary>
    public TimeSpan RestoreCopiesAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// When stored content is rehashed before an activity reads it: <c>changed</c>, if its modification time has
    /// changed, or <c>always</c>. Default <c>changed</c>. <c>always</c> also detects bit rot, but reads the whole file
    /// on each use, which takes seconds for a few GiB.
    /// </summary>
    public VerifyContent Verify { get; init; } = VerifyContent.Changed;

    /// <summary>
    /// Whether each attempt gets its own copy of a large input instead of a shared one. Default false. Copies take time
    /// and space, but a program that unlocks and changes its input then fails no other reader.
    /// </summary>
    public bool CopyInputs { get; init; }

    /// <summary>
    /// Whether a write-protected input above 1 GiB that cannot be mounted is linked even if the agent's user owns it.
    /// Default false. That saves a copy, but a script that runs <c>chmod</c> on the link can change the original.
    /// </summary>
    public bool LinkOwnInputs { get; init; }

    /// <summary>
    /// The maximum number of concurrent downloads and, separately, of concurrent uploads to external locations. Default
    /// 4 each. More use high-latency links better but leave each transfer less bandwidth.
    /// </summary>
    public int TransferSlots { get; init; } = 4;

    /// <summary>
    /// The maximum number of concurrent transfers per link, that is, from one agent or from and to one external host.
    /// Default: no separate limit. A lower value protects a weak host, and its files queue.
    /// </summary>
    public int? LinkTransfers { get; init; }

    /// <summary>
    /// The bandwidth limit per link, in bytes per second. Default: unlimited. External tools such as rsync get an equal
    /// share per possible transfer; Globus ignores the limit. A lower value leaves bandwidth for others on a shared
    /// network, and activities wait longer for data.
    /// </summary>
    public long? LinkBytesPerSecond { get; init; }

    /// <summary>
    /// How long a request for data waits for offers. Default 30 s, which exceeds the time to remove a failed agent from
    /// the view. A lower value fails sooner when no agent has the data, but may also fail when an agent is merely slow.
    /// </summary>
    public TimeSpan OfferTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a transfer may receive nothing before it is aborted. Default 30 s. A lower value switches holders
    /// sooner, but may interrupt transfers on poor links, which then resume.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
