using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

/// <summary>The CPU and memory figures of <c>/proc</c>.</summary>
public sealed class HostFigureTests
{
    [Fact]
    public void Waiting_for_a_disk_is_idle_and_guests_count_once() => Assert.Equal(
        new CpuTicks(Busy: 1 + 2 + 4 + 32 + 64 + 128, Total: 255),
        CpuTicks.Parse("cpu  1 2 4 8 16 32 64 128 256 512\ncpu0 9 9 9 9 9 9 9 9 9 9\nintr 5\n"));

    [Theory]
    [InlineData("")]
    [InlineData("cpu  1 2 3 4")]
    [InlineData("cpu0 1 2 3 4 5 6 7 8")]
    [InlineData("cpu  1 2 3 x 5 6 7 8")]
    public void Malformed_times_are_unknown(string stat) => Assert.Null(CpuTicks.Parse(stat));

    [Theory]
    [InlineData(150, 1200, 250)]
    [InlineData(100, 1200, 0)]
    [InlineData(310, 1200, 1000)]
    [InlineData(100, 1000, null)]
    public void The_share_is_that_of_the_interval(long busy, long total, int? permille) =>
        Assert.Equal(permille, new CpuTicks(busy, total).PermilleSince(new CpuTicks(100, 1000)));

    [Fact]
    public void Caches_are_not_memory_in_use() => Assert.Equal(
        new HostMemory(UsedBytes: 2L << 30, TotalBytes: 8L << 30),
        HostMemory.Parse("MemTotal:        8388608 kB\nMemFree:    1024 kB\nMemAvailable:    6291456 kB\n"));

    [Theory]
    [InlineData("")]
    [InlineData("MemTotal: 8 kB\nMemFree: 1 kB\n")]
    [InlineData("MemTotal: 8 kB\nMemAvailable: many kB\n")]
    public void Malformed_memory_is_unknown(string meminfo) => Assert.Null(HostMemory.Parse(meminfo));
}
