using Swarm.Agent.Execution.Cgroups;
using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The doctor's advice on memory limits for each cgroup mount layout.</summary>
public sealed class MemoryCheckTests
{
    private const string Version1 =
        "33 24 0:28 / /sys/fs/cgroup/memory rw,relatime shared:9 - cgroup cgroup rw,memory";

    private const string Version2 = "25 24 0:22 / /sys/fs/cgroup rw,relatime shared:4 - cgroup2 cgroup2 rw,nsdelegate";

    [Theory]
    [InlineData("systemd-run --user --scope -p Delegate=yes", Version2)]
    [InlineData("let the agent write to its memory cgroup", Version1, Version2)]
    [InlineData("let the agent write to its memory cgroup", Version1)]
    public void The_advice_matches_the_cgroup_version_of_the_host(string advice, params string[] mounts)
    {
        bool isVersion2 = MemoryCgroupPool.UsesVersion2([.. mounts.Select(line => line.Split(' '))]);
        DoctorFinding finding = HostChecks.Memory(null, isVersion2);

        Assert.Equal("note", finding.VerdictText);
        Assert.Contains("enforced by polling", finding.What, StringComparison.Ordinal);
        Assert.Contains(advice, finding.What, StringComparison.Ordinal);
    }
}
