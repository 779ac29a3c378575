using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

public sealed class SystemVersionsTests
{
    [Theory]
    [InlineData("4.18.0.553", "2.28", null)]
    [InlineData("3.10.0.1160", "2.36", "This host has Linux 3.10 and glibc 2.36")]
    [InlineData("5.4.0", "2.27", "This host has Linux 5.4 and glibc 2.27")]
    [InlineData("6.1.0", null, "This host has Linux 6.1 and no glibc")]
    public void A_host_that_is_older_than_RHEL_8_is_refused(string kernel, string? glibc, string? problem) =>
        Assert.Equal(
            problem, new SystemVersions(new(kernel), glibc is null ? null : new(glibc)).Problem?.Split(". ")[0]);
}
