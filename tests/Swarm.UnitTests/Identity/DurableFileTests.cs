using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Identity;

/// <summary>What an agent keeps for itself.</summary>
public sealed class DurableFileTests
{
    [Fact]
    public void A_disk_that_fails_to_keep_something_says_so()
    {
        // What nobody can keep: the framework's own Flush takes it for kept.
        using FileStream nowhere = new("/dev/null", FileMode.Open, FileAccess.Write);
        nowhere.Flush(flushToDisk: true);

        IOException failed = Assert.Throws<IOException>(() => Libc.FlushToDisk(nowhere));

        Assert.StartsWith("fsync: Invalid argument", failed.Message, StringComparison.Ordinal);
    }
}
