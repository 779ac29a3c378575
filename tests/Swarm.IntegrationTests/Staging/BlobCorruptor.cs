using Swarm.Agent.Platform;
using Swarm.Model;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Corrupts blobs in an agent's store.</summary>
internal static class BlobCorruptor
{
    /// <summary>Flips a bit of a stored blob.</summary>
    /// <param name="folders">The agent's folders.</param>
    /// <param name="digest">The blob's digest.</param>
    /// <param name="isSilent">Whether to keep the modification time, as bit rot would.</param>
    internal static void Flip(AgentFolders folders, Digest digest, bool isSilent = false)
    {
        string path = Path.Combine(folders.Content, digest.ToString()[..2], digest.ToString());
        DateTime written = File.GetLastWriteTimeUtc(path);
        UnixFileMode mode = File.GetUnixFileMode(path);
        FileCalls.SetMode(path, 0x1a4);
        byte[] bytes = File.ReadAllBytes(path);
        bytes[^1] ^= 4;
        File.WriteAllBytes(path, bytes);
        File.SetUnixFileMode(path, mode);
        if (isSilent)
        {
            File.SetLastWriteTimeUtc(path, written);
        }
    }
}
