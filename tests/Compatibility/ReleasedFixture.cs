using System.Formats.Tar;
using System.IO.Compression;

namespace Swarm.Tests;

/// <summary>The files that the releases left for the compatibility tests (tests/Compatibility/README.md).</summary>
internal static class ReleasedFixture
{
    /// <summary>The folders of the releases, oldest first.</summary>
    internal static IReadOnlyList<string> Releases { get; } = ["v1", "v2", "v3", "v4", "v5"];

    /// <summary>Unpacks a release's state folder <c>alpha</c>, and the files that were kept with it.</summary>
    internal static void ExtractTo(string release, string folder)
    {
        using GZipStream archive = new(File.OpenRead(PathOf(release, "state.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
    }

    internal static string PathOf(string release, string file) =>
        Path.Combine(AppContext.BaseDirectory, release, file);
}
