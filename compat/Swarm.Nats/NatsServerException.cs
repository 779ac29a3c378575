namespace Swarm.Nats;

/// <summary>The server rejected the client with an -ERR, such as "Authorization Violation".</summary>
/// <param name="error">The server's message.</param>
[Obsolete("Use NATS.Client.Core.NatsServerException.", DiagnosticId = "SWARM0001")]
public sealed class NatsServerException(string error) : NatsException($"the broker refused: {error}")
{
    /// <summary>The server's message.</summary>
    public string Error { get; } = error;

    /// <summary>Whether authentication failed, so that retrying with the same credentials is useless.</summary>
    public bool IsAuthError =>
        Error.Contains("Authorization", StringComparison.OrdinalIgnoreCase)
        || Error.Contains("Authentication", StringComparison.OrdinalIgnoreCase);
}
