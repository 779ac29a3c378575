namespace Swarm.Nats;

/// <summary>A received message.</summary>
/// <typeparam name="T">The payload type.</typeparam>
/// <param name="Subject">The subject that it was published to.</param>
/// <param name="ReplyTo">The reply subject, or null.</param>
/// <param name="Size">The size of the headers and payload, in bytes.</param>
/// <param name="Headers">The headers, or null.</param>
/// <param name="Data">The payload.</param>
/// <param name="Connection">The connection that received it, used for replies.</param>
[Obsolete("Use NATS.Client.Core.NatsMsg.", DiagnosticId = "SWARM0001")]
public readonly record struct NatsMsg<T>(
    string Subject, string? ReplyTo, int Size, NatsHeaders? Headers, T Data, NatsConnection Connection)
{
    /// <summary>Publishes a reply.</summary>
    /// <typeparam name="TReply">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="data">The reply's payload.</param>
    /// <param name="ct">Cancels the wait for space in the write buffer.</param>
    /// <exception cref="NatsException">The message has no reply subject.</exception>
    public ValueTask ReplyAsync<TReply>(TReply data, CancellationToken ct) =>
        Connection.PublishAsync(ReplyTo ?? throw new NatsException($"{Subject} has no reply subject"), data, ct);
}
