using Grpc.Core;

namespace Swarm.Grpc;

/// <summary>Converts between the types of this layer and those of Grpc.Core.Api.</summary>
internal static class Conversions
{
    internal static Metadata ToOfficial(this GrpcMetadata metadata)
    {
        Metadata official = [];
        foreach ((string name, string value) in metadata)
        {
            if (!name.EndsWith(Metadata.BinaryHeaderSuffix, StringComparison.Ordinal))
            {
                official.Add(name, value);
            }
            else if (GrpcMetadata.DecodeBytes(value) is { } bytes)
            {
                official.Add(name, bytes);
            }
        }

        return official;
    }

    internal static GrpcMetadata ToLayer(this Metadata official)
    {
        GrpcMetadata metadata = [];
        foreach (Metadata.Entry entry in official)
        {
            metadata.AddReceived(
                entry.Key, entry.IsBinary ? Convert.ToBase64String(entry.ValueBytes).TrimEnd('=') : entry.Value);
        }

        return metadata;
    }

    internal static GrpcStatus ToLayer(this Status status) => Enum.IsDefined((GrpcStatusCode)status.StatusCode)
        ? new GrpcStatus((GrpcStatusCode)status.StatusCode, status.Detail ?? "")
        : new GrpcStatus(GrpcStatusCode.Unknown, $"Status {(int)status.StatusCode}: {status.Detail}");

    internal static GrpcException ToLayer(this RpcException failure) =>
        new(failure.Status.ToLayer(), failure.Trailers.ToLayer(), failure);

    /// <summary>
    /// The status for a message prefix that the official packages reject with a plain exception: an unknown flag, or a
    /// length of 2 GiB or more.
    /// </summary>
    internal static GrpcStatus ToStatus(this InvalidDataException badPrefix) => new(
        badPrefix.Message.Contains("too large", StringComparison.Ordinal)
            ? GrpcStatusCode.ResourceExhausted : GrpcStatusCode.Internal,
        badPrefix.Message);
}
