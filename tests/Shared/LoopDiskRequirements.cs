namespace Swarm.Tests;

/// <summary>What a test with a broker on a loop disk needs.</summary>
internal static class LoopDiskRequirements
{
    /// <summary>Why this machine cannot run a broker on a loop disk, or null if it can.</summary>
    internal static string? GetSkipReason() =>
        RequiresToolAttribute.GetSkipReason("nats-server", "mkfs.ext4", "mount", "umount", "truncate", "chattr")
        ?? (!Environment.IsPrivilegedProcess ? "mounting a disk needs root"
            : !File.Exists("/dev/loop-control") ? "there are no loop devices here"
            : null);
}
