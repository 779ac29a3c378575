using System.Text.Json.Serialization;
using Official = NATS.Client.Core;

namespace Swarm.Nats.Protocol;

/// <summary>The INFO that the server sends on connect.</summary>
[Obsolete("Use NATS.Client.Core.INatsServerInfo.", DiagnosticId = "SWARM0001")]
public sealed record ServerInfo
{
    /// <summary>The server's own id, new at each start.</summary>
    [JsonPropertyName("server_id")]
    public string Id { get; init; } = "";

    /// <summary>The configured name of the server.</summary>
    [JsonPropertyName("server_name")]
    public string Name { get; init; } = "";

    /// <summary>The server's version, such as 2.9.10.</summary>
    [JsonPropertyName("version")]
    public string Version { get; init; } = "";

    /// <summary>The maximum message size, including headers, in bytes.</summary>
    [JsonPropertyName("max_payload")]
    public int MaxPayload { get; init; } = 1024 * 1024;

    /// <summary>Whether JetStream is on.</summary>
    [JsonPropertyName("jetstream")]
    public bool JetStreamAvailable { get; init; }

    /// <summary>Whether the server requires TLS.</summary>
    [JsonPropertyName("tls_required")]
    public bool TlsRequired { get; init; }

    /// <summary>Whether the server supports TLS.</summary>
    [JsonPropertyName("tls_available")]
    public bool TlsAvailable { get; init; }

    /// <summary>Whether the server requires authentication.</summary>
    [JsonPropertyName("auth_required")]
    public bool AuthRequired { get; init; }

    /// <summary>Whether messages may have headers.</summary>
    [JsonPropertyName("headers")]
    public bool HeadersSupported { get; init; }

    /// <summary>Whether the server is shutting down and asks its clients to reconnect elsewhere.</summary>
    [JsonPropertyName("ldm")]
    public bool LameDuckMode { get; init; }

    internal static ServerInfo Of(Official.INatsServerInfo info) => new()
    {
        Id = info.Id,
        Name = info.Name,
        Version = info.Version,
        MaxPayload = info.MaxPayload,
        JetStreamAvailable = info.JetStreamAvailable,
        TlsRequired = info.TlsRequired,
        TlsAvailable = info.TlsAvailable,
        AuthRequired = info.AuthRequired,
        HeadersSupported = info.HeadersSupported,
        LameDuckMode = info.LameDuckMode,
    };
}
