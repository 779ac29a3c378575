using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Warns at start if a durable write to the state folder is slow. Few later operations wait for that disk, so nothing
/// else would point to it.
/// </summary>
internal static class SlowDiskCheck
{
    private static readonly TimeSpan s_threshold = TimeSpan.FromMilliseconds(250);

    internal static void Run(string stateFolder, TimeProvider time, ILogger logger)
    {
        string path = Path.Combine(stateFolder, "disk.try");
        long start = time.GetTimestamp();
        try
        {
            DurableFile.Replace(path, "");
            File.Delete(path);
        }
        catch (SwarmException)
        {
            // The first write that matters reports the failure.
            return;
        }

        TimeSpan elapsed = time.GetElapsedTime(start);
        if (elapsed >= s_threshold)
        {
            Log.DiskSlow(logger, stateFolder, elapsed.TotalSeconds);
        }
    }
}
