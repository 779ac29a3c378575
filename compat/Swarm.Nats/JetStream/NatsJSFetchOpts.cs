namespace Swarm.Nats.JetStream;

/// <summary>The size and timeout of a fetch.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSFetchOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsJSFetchOpts
{
    /// <summary>The maximum number of messages.</summary>
    public required int MaxMsgs { get; init; }

    /// <summary>How long to wait for them. Default 5 s; zero returns only the messages that are available.</summary>
    public TimeSpan Expires { get; init; } = TimeSpan.FromSeconds(5);
}
