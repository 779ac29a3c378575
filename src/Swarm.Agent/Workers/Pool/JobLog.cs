using Swarm.Agent.Platform;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Reads what a batch system has written into the log of an allocation's job.</summary>
internal static class JobLog
{
    private const int TailBytes = 8192;

    /// <summary>Whether the log ends with a kill for memory. An allocation without a log shows none.</summary>
    internal static bool ShowsMemoryKill(AgentFolders folders, string allocation)
    {
        string path = Path.Combine(folders.Workers, $"{allocation}.log");
        try
        {
            using StreamReader log = new(File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            log.BaseStream.Position = Math.Max(0, log.BaseStream.Length - TailBytes);
            return BatchText.ShowsMemoryKill(log.ReadToEnd());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
