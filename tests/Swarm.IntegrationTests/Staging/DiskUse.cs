using System.Diagnostics;
using System.Globalization;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Measures the disk space that a file takes, which leaves out its holes.</summary>
internal static class DiskUse
{
    internal static long BytesOf(string path)
    {
        using Process stat =
            Process.Start(new ProcessStartInfo("stat", ["-c", "%b", path]) { RedirectStandardOutput = true })!;
        return long.Parse(stat.StandardOutput.ReadToEnd(), CultureInfo.InvariantCulture) * 512;
    }
}
