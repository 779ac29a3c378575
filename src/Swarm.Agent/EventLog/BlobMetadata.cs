using System.Text.Json.Serialization;

namespace Swarm.Agent.EventLog;

/// <summary>The description of a blob, in the format of the NATS object store.</summary>
/// <param name="Name">The blob's digest as text.</param>
/// <param name="Bucket">The store.</param>
/// <param name="Nuid">The last token of its chunks' subject; new for each upload.</param>
/// <param name="Size">Its length in bytes.</param>
/// <param name="Chunks">The number of chunks; zero for an empty blob.</param>
/// <param name="Digest">"SHA-256=" and the hash in padded URL-safe base64.</param>
/// <param name="Deleted">Whether another client deleted it.</param>
internal sealed record BlobMetadata(
    string? Name, string? Bucket, string? Nuid, long Size, int Chunks, string? Digest, bool Deleted);

/// <summary>Serializes <see cref="BlobMetadata"/>.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BlobMetadata))]
internal sealed partial class BlobJson : JsonSerializerContext;
