namespace Swarm.Nats.JetStream;

/// <summary>A stream's configuration and state.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.StreamInfo.", DiagnosticId = "SWARM0001")]
public sealed record StreamInfo
{
    /// <summary>Its configuration.</summary>
    public required StreamConfig Config { get; init; }

    /// <summary>Its state.</summary>
    public required StreamState State { get; init; }

    /// <summary>When it was created.</summary>
    public DateTimeOffset Created { get; init; }

    /// <summary>Its replica group; may be null on a standalone server.</summary>
    public ClusterInfo? Cluster { get; init; }

    /// <summary>Throws unless the stream reaches as far as was read.</summary>
    /// <exception cref="NatsJSException">It has lost messages.</exception>
    /// <exception cref="NatsException">
    /// That is not known yet: without a leader, a lagging replica may reply.
    /// </exception>
    internal void RequireUpTo(ulong read)
    {
        if (State.LastSeq < read)
        {
            string found = $"stream {Config.Name} ends at sequence {State.LastSeq}, but {read} was read before";
            throw Cluster is { Leader: null or "" }
                ? new NatsException($"{found}: a replica replied, and there is no leader")
                : new NatsJSException(
                    $"{found}: the broker lost messages or the stream was recreated; read it from the start");
        }
    }
}
