namespace Swarm.Nats.JetStream;

/// <summary>
/// The configuration of a pull consumer. Null fields use the server's defaults; set fields must appear in its response.
/// </summary>
[Obsolete("Use NATS.Client.JetStream.Models.ConsumerConfig.", DiagnosticId = "SWARM0001")]
public sealed record ConsumerConfig
{
    /// <summary>The name of an ephemeral consumer; leave it null for a durable one.</summary>
    public string? Name { get; init; }

    /// <summary>The name of a consumer that stays until it is deleted.</summary>
    public string? DurableName { get; init; }

    /// <summary>A description for display.</summary>
    public string? Description { get; init; }

    /// <summary>Where delivery starts.</summary>
    public ConsumerConfigDeliverPolicy DeliverPolicy { get; init; }

    /// <summary>The first sequence, with <see cref="ConsumerConfigDeliverPolicy.ByStartSequence"/>.</summary>
    public ulong? OptStartSeq { get; init; }

    /// <summary>The start time, with <see cref="ConsumerConfigDeliverPolicy.ByStartTime"/>.</summary>
    public DateTimeOffset? OptStartTime { get; init; }

    /// <summary>The acknowledgement policy.</summary>
    public ConsumerConfigAckPolicy AckPolicy { get; init; }

    /// <summary>When an unacknowledged message is delivered again; the server's default is 30 s.</summary>
    public TimeSpan? AckWait { get; init; }

    /// <summary>The maximum number of deliveries per message; -1 for no limit.</summary>
    public long? MaxDeliver { get; init; }

    /// <summary>Only this subject; may have wildcards.</summary>
    public string? FilterSubject { get; init; }

    /// <summary>Only these subjects (nats-server 2.10).</summary>
    public IReadOnlyList<string>? FilterSubjects { get; init; }

    /// <summary>How many messages may be unacknowledged; -1 for no limit.</summary>
    public long? MaxAckPending { get; init; }

    /// <summary>The maximum number of pending pull requests.</summary>
    public int? MaxWaiting { get; init; }

    /// <summary>Whether payloads are left out.</summary>
    public bool? HeadersOnly { get; init; }

    /// <summary>The idle time after which the consumer is deleted.</summary>
    public TimeSpan? InactiveThreshold { get; init; }

    /// <summary>The number of replicas; zero to match the stream.</summary>
    public int? NumReplicas { get; init; }

    /// <summary>Whether its state is in memory only.</summary>
    public bool? MemStorage { get; init; }

    /// <summary>User-defined metadata (nats-server 2.10).</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }
}
