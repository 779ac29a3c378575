namespace Swarm.Nats.JetStream;

/// <summary>The start position, filter and buffer limits of an ordered consumer.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSOrderedConsumerOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsJSOrderedConsumerOpts
{
    /// <summary>From the first message, with the default limits.</summary>
    public static NatsJSOrderedConsumerOpts Default { get; } = new();

    /// <summary>Only this subject; may have wildcards. Null for all.</summary>
    public string? FilterSubject { get; init; }

    /// <summary>Where to start.</summary>
    public ConsumerConfigDeliverPolicy DeliverPolicy { get; init; }

    /// <summary>The first sequence, with <see cref="ConsumerConfigDeliverPolicy.ByStartSequence"/>.</summary>
    public ulong? OptStartSeq { get; init; }

    /// <summary>The start time, with <see cref="ConsumerConfigDeliverPolicy.ByStartTime"/>.</summary>
    public DateTimeOffset? OptStartTime { get; init; }

    /// <summary>Whether payloads are left out.</summary>
    public bool HeadersOnly { get; init; }

    /// <summary>The prefix of its consumers' names, for use in broker permissions. Default "ordered".</summary>
    public string NamePrefix { get; init; } = "ordered";

    /// <summary>The maximum number of buffered messages. Default 1,000.</summary>
    public int MaxMsgs { get; init; } = 1_000;

    /// <summary>The maximum number of buffered bytes. Default 8 MiB.</summary>
    public int MaxSizeBytes { get; init; } = 8 * 1024 * 1024;
}
