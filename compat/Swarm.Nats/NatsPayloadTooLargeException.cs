namespace Swarm.Nats;

/// <summary>A message exceeds the server's limit; nothing was sent.</summary>
/// <param name="sizeBytes">The size of the headers and payload.</param>
/// <param name="limitBytes">The server's max_payload.</param>
[Obsolete("Use NATS.Client.Core.NatsPayloadTooLargeException.", DiagnosticId = "SWARM0001")]
public sealed class NatsPayloadTooLargeException(int sizeBytes, int limitBytes)
    : NatsException($"a message of {sizeBytes} bytes is above the broker's max_payload of {limitBytes}");
