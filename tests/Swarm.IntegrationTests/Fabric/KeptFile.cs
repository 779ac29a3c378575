using Swarm.Agent.Platform;
using Swarm.Model;

namespace Swarm.IntegrationTests.Fabric;

/// <summary>Does harm to what an agent keeps.</summary>
internal static class KeptFile
{
    /// <summary>Flips a bit of kept content.</summary>
    /// <param name="folders">The agent's.</param>
    /// <param name="digest">The content.</param>
    /// <param name="isSilent">Whether the disk did it by itself, so that no time of writing shows it.</param>
    internal static void Flip(AgentFolders folders, Digest digest, bool isSilent = false)
    {
        string path = Path.Combine(folders.Content, digest.ToString()[..2], digest.ToString());
        DateTime written = File.GetLastWriteTimeUtc(path);
        FileCalls.SetMode(path, 0x1a4);
        byte[] bytes = File.ReadAllBytes(path);
        bytes[^1] ^= 4;
        File.WriteAllBytes(path, bytes);
        if (isSilent)
        {
            File.SetLastWriteTimeUtc(path, written);
        }
    }
}
