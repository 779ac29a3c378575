namespace Swarm.Nats.JetStream;

/// <summary>What a stream is and holds.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.StreamInfo.", DiagnosticId = "SWARM0001")]
public sealed record StreamInfo
{
    /// <summary>What it is.</summary>
    public required StreamConfig Config { get; init; }

    /// <summary>What it holds.</summary>
    public required StreamState State { get; init; }

    /// <summary>When it was made.</summary>
    public DateTimeOffset Created { get; init; }

    /// <summary>Where its copies are; may be null for a server that is alone.</summary>
    public ClusterInfo? Cluster { get; init; }

    /// <summary>Demands that it still reaches as far as was read.</summary>
    /// <exception cref="NatsJSException">It has lost messages.</exception>
    /// <exception cref="NatsException">That is not known yet: while nobody leads, a copy that lags may answer.
    /// </exception>
    internal void RequireUpTo(ulong read)
    {
        if (State.LastSeq < read)
        {
            string found = $"stream {Config.Name} ends at sequence {State.LastSeq}, but {read} was read before";
            throw Cluster is { Leader: null or "" }
                ? new NatsException($"{found}: that is the word of a copy, and nobody leads")
                : new NatsJSException(
                    $"{found}: the broker lost messages or the stream was made anew; read it from the start");
        }
    }
}
