using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Xunit;

namespace Swarm.Tests;

/// <summary>The files that the releases left for the compatibility tests (tests/Compatibility/README.md).</summary>
internal static class ReleasedFixture
{
    /// <summary>The folders of the releases, oldest first.</summary>
    internal static IReadOnlyList<string> Releases { get; } = ["v1", "v2", "v3", "v4", "v5"];

    /// <summary>The gRPC calls of the first released SDK, in order.</summary>
    internal static IReadOnlyList<Call> Calls =>
    [
        .. File.ReadLines(PathOf("v1", "requests.jsonl"))
            .Select(line => JsonSerializer.Deserialize<Call>(line, JsonSerializerOptions.Web)!),
    ];

    /// <summary>Unpacks a release's state folder <c>alpha</c>, and the files that were kept with it.</summary>
    internal static void ExtractTo(string release, string folder)
    {
        using GZipStream archive = new(File.OpenRead(PathOf(release, "state.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
    }

    /// <summary>
    /// Fails if a line of any release's golden file is not in today's listing. The listing is left beside the test
    /// assembly, as the golden file for the next release.
    /// </summary>
    internal static void AssertStillOffers(string goldenFile, IEnumerable<string> listing)
    {
        string[] today = [.. listing.Distinct().Order(StringComparer.Ordinal)];
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, goldenFile), today);

        // Not every release has every listing.
        string[] released =
        [
            .. Releases.Select(release => PathOf(release, goldenFile)).Where(File.Exists)
                .SelectMany(File.ReadAllLines),
        ];
        string[] missing = [.. released.Except(today)];

        Assert.NotEmpty(released);
        Assert.True(missing.Length == 0, $"Released, and now removed or changed:\n{string.Join('\n', missing)}");
    }

    private static string PathOf(string release, string file) => Path.Combine(AppContext.BaseDirectory, release, file);

    /// <summary>One call: its route, its request messages and the status code that it ended with.</summary>
    internal sealed record Call(string Method, byte[][] Messages, int Status);
}
