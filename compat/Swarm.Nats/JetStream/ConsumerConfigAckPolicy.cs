using System.Text.Json.Serialization;

namespace Swarm.Nats.JetStream;

/// <summary>What a consumer expects for each message.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ConsumerConfigAckPolicy>))]
[Obsolete("Use NATS.Client.JetStream.Models.ConsumerConfigAckPolicy.", DiagnosticId = "SWARM0001")]
public enum ConsumerConfigAckPolicy
{
    /// <summary>An acknowledgement of each.</summary>
    [JsonStringEnumMemberName("explicit")]
    Explicit,

    /// <summary>Nothing.</summary>
    [JsonStringEnumMemberName("none")]
    None,

    /// <summary>An acknowledgement that covers all before it.</summary>
    [JsonStringEnumMemberName("all")]
    All,
}
