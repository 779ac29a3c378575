using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Durable writes of an agent's own files.</summary>
public sealed class DurableFileTests
{
    [Fact]
    public void A_failed_fsync_throws()
    {
        // fsync fails on /dev/null, but the framework's Flush ignores the error.
        using FileStream nowhere = new("/dev/null", FileMode.Open, FileAccess.Write);
        nowhere.Flush(flushToDisk: true);

        IOException failed = Assert.Throws<IOException>(() => Libc.FlushToDisk(nowhere));

        Assert.StartsWith("fsync: Invalid argument", failed.Message, StringComparison.Ordinal);
    }
}
