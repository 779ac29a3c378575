namespace Swarm.Nats.JetStream;

/// <summary>The domain and request timeout of a JetStream context.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsJSOpts
{
    /// <summary>The domain of a leaf node's or hub's JetStream; null for the server's own.</summary>
    public string? Domain { get; init; }

    /// <summary>The timeout of a publish or API call; null for the connection's.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    internal string ApiPrefix => Domain is null ? "$JS.API" : $"$JS.{Domain}.API";
}
