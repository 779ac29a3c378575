namespace Swarm.Nats.JetStream;

/// <summary>JetStream rejected the request; nothing was stored or changed.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSApiException.", DiagnosticId = "SWARM0001")]
public sealed class NatsJSApiException(ApiError error)
    : NatsJSException($"JetStream refused: {error.Description} (code {error.Code}, error {error.ErrCode})")
{
    /// <summary>The error, with its stable codes.</summary>
    public ApiError Error { get; } = error;
}
