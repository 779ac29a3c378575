using System.Text.Json.Serialization;

namespace Swarm.Nats.JetStream;

/// <summary>When a stream deletes a message.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<StreamConfigRetention>))]
[Obsolete("Use NATS.Client.JetStream.Models.StreamConfigRetention.", DiagnosticId = "SWARM0001")]
public enum StreamConfigRetention
{
    /// <summary>When a limit is reached.</summary>
    [JsonStringEnumMemberName("limits")]
    Limits,

    /// <summary>When no consumer wants it any more.</summary>
    [JsonStringEnumMemberName("interest")]
    Interest,

    /// <summary>When one consumer has acknowledged it.</summary>
    [JsonStringEnumMemberName("workqueue")]
    Workqueue,
}
