namespace Swarm.Nats.JetStream;

/// <summary>
/// The configuration of a stream. Null fields use the server's defaults; set fields must appear in its response.
/// </summary>
[Obsolete("Use NATS.Client.JetStream.Models.StreamConfig.", DiagnosticId = "SWARM0001")]
public sealed record StreamConfig
{
    /// <summary>Its name, without dots or blanks.</summary>
    public required string Name { get; init; }

    /// <summary>A description for display.</summary>
    public string? Description { get; init; }

    /// <summary>The subjects it stores; may have wildcards.</summary>
    public IReadOnlyList<string>? Subjects { get; init; }

    /// <summary>The retention policy.</summary>
    public StreamConfigRetention Retention { get; init; }

    /// <summary>The storage type.</summary>
    public StreamConfigStorage Storage { get; init; }

    /// <summary>The discard policy when the stream is full.</summary>
    public StreamConfigDiscard? Discard { get; init; }

    /// <summary>
    /// With <see cref="StreamConfigDiscard.New"/>: refuse also what exceeds the limit of one subject.
    /// </summary>
    public bool? DiscardNewPerSubject { get; init; }

    /// <summary>The maximum number of messages; -1 for no limit.</summary>
    public long? MaxMsgs { get; init; }

    /// <summary>The maximum number of messages per subject; -1 for no limit.</summary>
    public long? MaxMsgsPerSubject { get; init; }

    /// <summary>The maximum size in bytes; -1 for no limit.</summary>
    public long? MaxBytes { get; init; }

    /// <summary>Largest message in bytes; -1 for the server's limit.</summary>
    public int? MaxMsgSize { get; init; }

    /// <summary>The maximum age of a message; zero for no limit.</summary>
    public TimeSpan? MaxAge { get; init; }

    /// <summary>How long it remembers message ids; the server's default is 2 minutes.</summary>
    public TimeSpan? DuplicateWindow { get; init; }

    /// <summary>The number of replicas in a cluster: 1, 3 or 5.</summary>
    public int? NumReplicas { get; init; }

    /// <summary>Whether single messages cannot be deleted.</summary>
    public bool? DenyDelete { get; init; }

    /// <summary>Whether it cannot be purged.</summary>
    public bool? DenyPurge { get; init; }

    /// <summary>Whether a publisher may replace earlier messages with a rollup header.</summary>
    public bool? AllowRollupHdrs { get; init; }

    /// <summary>Whether every replica serves direct gets.</summary>
    public bool? AllowDirect { get; init; }

    /// <summary>Compression (nats-server 2.10).</summary>
    public StreamConfigCompression? Compression { get; init; }

    /// <summary>User-defined metadata (nats-server 2.10).</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }
}
