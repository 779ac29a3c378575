using System.Text.Json.Serialization;

namespace Swarm.Nats.ObjectStore;

/// <summary>The JSON serialization of object metadata.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ObjectMetadata))]
internal sealed partial class ObjectStoreJson : JsonSerializerContext;
