namespace Swarm.Agent.Configuration;

/// <summary>The location and limits of the replicated log.</summary>
public sealed record PoolOptions
{
    internal const int MaxNameLength = 32;

    /// <summary>
    /// An external broker, as <c>tls://host:port</c> or a comma-separated list; on this host also
    /// <c>nats://127.0.0.1:port</c>. Default: none; the founding agent runs an embedded broker and gives its address to
    /// joiners. Agents connect only to these addresses, not to others that a cluster advertises. Name a member in
    /// <c>join</c> too, or the first start replays the whole log instead of a snapshot.
    /// </summary>
    public string? Url { get; init; }

    /// <summary>
    /// Whether <see cref="Url"/> may name a broker on another host without TLS. Default no: a network attacker could
    /// read every campaign and the token, and write to the log as any agent.
    /// </summary>
    public bool AllowPlaintext { get; init; }

    /// <summary>
    /// The swarm's name at the broker: 1 to 32 letters and digits. Swarms that share a broker need different names.
    /// Joiners ignore it and get the name from a member. Default "main". The log records its swarm's CA, so a swarm
    /// with a new CA needs a new name.
    /// </summary>
    public string Name { get; init; } = "main";

    /// <summary>Whether <see cref="Name"/> is valid.</summary>
    public bool HasName => IsName(Name);

    internal static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(char.IsAsciiLetterOrDigit);

    /// <summary>The file with an external broker's token, readable only by its owner. Default: no token.</summary>
    public string? TokenFile { get; init; }

    /// <summary>
    /// Asserts that writes acknowledged by an external broker survive a power cut. Default false, in which case the
    /// agent starts only with <c>--accept-data-loss</c>.
    /// </summary>
    public bool Durable { get; init; }

    /// <summary>
    /// The number of replicas of each entry in a broker cluster: 1, 3 or 5. Default 1. More replicas tolerate server
    /// failures and add a round trip between servers per entry.
    /// </summary>
    public int Replicas { get; init; } = 1;

    /// <summary>
    /// The log's size limit in bytes, above which it rejects entries. Default: limited only by the broker's disk.
    /// </summary>
    public long? MaxBytes { get; init; }

    /// <summary>
    /// How long the broker recognises a campaign that is submitted again. Later resubmissions are recognised when the
    /// log is read, so this only saves space. Default 2 minutes.
    /// </summary>
    public TimeSpan DuplicateWindow { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How long an append waits for its acknowledgement before its outcome is unknown. Default 5 s.</summary>
    public TimeSpan AppendLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long entries stay in the log once a stable snapshot covers them. Set it on the agents that have a copy of
    /// the log. Default: none; the log is never trimmed. Campaigns stay in the archive either way.
    /// </summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>
    /// How many changes of activities make this agent request a snapshot; a log entry counts as ten. A tenth is
    /// enough once the log is idle. Default 50,000; 0 for never. Fewer shorten a restart and store more snapshots.
    /// </summary>
    public long CheckpointEvery { get; init; } = 50_000;

    /// <summary>
    /// The last sequence number that may be missing from the log. Default 0: the agent stops at any gap, because the
    /// state after it may be wrong. The error names the value that lets it continue without the missing entries.
    /// </summary>
    public long AcceptGapsUpTo { get; init; }

    /// <summary>
    /// How often this agent backs up the log. Set it on an agent that has a copy of the log. Default: never. If that
    /// replica is replaced, move the setting to another.
    /// </summary>
    public TimeSpan? BackupEvery { get; init; }

    /// <summary>How many of its scheduled backups this agent keeps. Default 7.</summary>
    public int BackupKeep { get; init; } = 7;

    /// <summary>
    /// The absolute path of the folder for scheduled backups, best on another disk. Default: <c>backups</c> in the
    /// state folder.
    /// </summary>
    public string? BackupFolder { get; init; }

    /// <summary>One error for each address that would carry plaintext off this host.</summary>
    public IEnumerable<string> GetProblems() =>
        from address in AllowPlaintext ? [] : (Url ?? "").Split(',', StringSplitOptions.TrimEntries)
        let whole = address.Contains("://", StringComparison.Ordinal) ? address : $"nats://{address}"
        let uri = Uri.TryCreate(whole, UriKind.Absolute, out Uri? read) ? read : null
        where uri is { Scheme: "nats", IsLoopback: false, Host.Length: > 0 }
        select $"'pool.url' names {uri.Authority} without TLS: write tls://{uri.Authority}, or set pool.allowPlaintext "
            + "if the network is trusted";
}
