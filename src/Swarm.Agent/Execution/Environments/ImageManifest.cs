using System.Runtime.InteropServices;
using System.Text.Json;

namespace Swarm.Agent.Execution.Environments;

/// <summary>The manifest of an image for this host's platform, in the format of OCI or of Docker.</summary>
/// <param name="Digest">The digest of the manifest itself.</param>
/// <param name="Blobs">Its configuration, then its layers.</param>
internal sealed record ImageManifest(Digest Digest, IReadOnlyList<(Digest Digest, long SizeBytes)> Blobs)
{
    private const string Algorithm = "sha256:";

    private static string Architecture => RuntimeInformation.OSArchitecture switch
    {
        System.Runtime.InteropServices.Architecture.X64 => "amd64",
        var other => other.ToString().ToLowerInvariant(),
    };

    /// <summary>The manifest that an index lists for this host; null if the bytes are not an index.</summary>
    /// <exception cref="SwarmException">It is malformed, or has no image for this host.</exception>
    internal static Digest? ChooseFrom(byte[] bytes) => Read<Digest?>(bytes, root =>
    {
        if (!root.TryGetProperty("manifests", out JsonElement manifests))
        {
            return null;
        }

        foreach (JsonElement one in manifests.EnumerateArray())
        {
            if (!one.TryGetProperty("platform", out JsonElement platform)
                || (platform.GetProperty("os").ValueEquals("linux")
                    && platform.GetProperty("architecture").ValueEquals(Architecture)))
            {
                return DigestOf(one);
            }
        }

        throw new SwarmException(
            ErrorCode.PluginRefused, $"its image is not built for linux/{Architecture}; use another");
    });

    /// <summary>Whether it has Docker's first format, which names neither a configuration nor sizes.</summary>
    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static bool IsSchema1(byte[] bytes) => Read(bytes, root => root.TryGetProperty("fsLayers", out _));

    /// <summary>Reads a manifest.</summary>
    /// <exception cref="SwarmException">It is malformed.</exception>
    internal static ImageManifest Parse(byte[] bytes) => Read(bytes, root => new ImageManifest(
        Digest.Of(bytes),
        [
            .. root.GetProperty("layers").EnumerateArray().Prepend(root.GetProperty("config"))
                .Select(blob => (DigestOf(blob), blob.GetProperty("size").GetInt64() is >= 0 and var size
                    ? size : throw new FormatException())),
        ]));

    private static Digest DigestOf(JsonElement descriptor) =>
        descriptor.GetProperty("digest").GetString() is { } text && text.StartsWith(Algorithm, StringComparison.Ordinal)
        && Digest.TryParse(text[Algorithm.Length..], out Digest digest) ? digest : throw new FormatException();

    private static T Read<T>(byte[] bytes, Func<JsonElement, T> read)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes);
            return read(document.RootElement);
        }
        catch (Exception bad)
            when (bad is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                "its image has neither an OCI manifest nor one of Docker's schema 2; push it again with a current tool",
                bad);
        }
    }
}
