using System.Text.Json.Serialization;

namespace Swarm.Nats.JetStream;

/// <summary>How a consumer's messages are acknowledged.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ConsumerConfigAckPolicy>))]
[Obsolete("Use NATS.Client.JetStream.Models.ConsumerConfigAckPolicy.", DiagnosticId = "SWARM0001")]
public enum ConsumerConfigAckPolicy
{
    /// <summary>Each message is acknowledged.</summary>
    [JsonStringEnumMemberName("explicit")]
    Explicit,

    /// <summary>No acknowledgements.</summary>
    [JsonStringEnumMemberName("none")]
    None,

    /// <summary>An acknowledgement covers all earlier messages.</summary>
    [JsonStringEnumMemberName("all")]
    All,
}
