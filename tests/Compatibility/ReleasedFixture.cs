using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Xunit;

namespace Swarm.Tests;

/// <summary>
/// The files that the first release left for the compatibility tests (tests/Compatibility/README.md).
/// </summary>
internal static class ReleasedFixture
{
    private static readonly string s_folder = Path.Combine(AppContext.BaseDirectory, "v1");

    /// <summary>The gRPC calls of the released SDK, in order.</summary>
    internal static IReadOnlyList<Call> Calls =>
    [
        .. File.ReadLines(Path.Combine(s_folder, "requests.jsonl"))
            .Select(line => JsonSerializer.Deserialize<Call>(line, JsonSerializerOptions.Web)!),
    ];

    /// <summary>Unpacks the state folder <c>alpha</c>, <c>alpha.recording</c> and <c>expected</c>.</summary>
    internal static void ExtractTo(string folder)
    {
        using GZipStream archive =
            new(File.OpenRead(Path.Combine(s_folder, "state.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
    }

    /// <summary>
    /// Fails if a line of a golden file is not in today's listing. The listing is left beside the test assembly, as the
    /// golden file for the next release.
    /// </summary>
    internal static void AssertStillOffers(string goldenFile, IEnumerable<string> listing)
    {
        string[] today = [.. listing.Distinct().Order(StringComparer.Ordinal)];
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, goldenFile), today);
        string[] released = File.ReadAllLines(Path.Combine(s_folder, goldenFile));
        string[] missing = [.. released.Except(today)];

        Assert.NotEmpty(released);
        Assert.True(missing.Length == 0, $"Released, and now removed or changed:\n{string.Join('\n', missing)}");
    }

    /// <summary>One call: its route, its request messages and the status code that it ended with.</summary>
    internal sealed record Call(string Method, byte[][] Messages, int Status);
}
