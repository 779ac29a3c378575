using Swarm.Lab.Backends.Daemons;
using Swarm.Lab.Nodes;
using Xunit;

namespace Swarm.UnitTests.Lab;

/// <summary>The lab's checks of its hosts' load and addresses.</summary>
public sealed class HostCheckTests
{
    [Theory]
    [InlineData(0b001, true)]
    [InlineData(0b011, false)]
    [InlineData(0b100, true)]
    public void Cores_that_the_lab_may_use_are_overloaded_when_busy_or_stolen(long affinity, bool isOverloaded)
    {
        string[] stat =
        [
            "cpu  100 0 15 100 55 0 0 30 0 0", "cpu0 80 0 15 5 0 0 0 0 0 0", "cpu1 10 0 0 35 55 0 0 0 0 0",
            "cpu2 10 0 0 60 0 0 0 30 0 0", "ctxt 7",
        ];

        Assert.Equal(isOverloaded, CpuTimes.Parse(stat, affinity).IsOverloadedSince(default));
    }

    [Fact]
    public void Only_a_lasting_overload_during_the_run_gets_a_warning()
    {
        HostLoad start = new(10, 10);

        Assert.Empty(OverloadWarning.Of([("a", start, new(110, 20)), ("b", start, new(11, 11)), ("c", start, start)]));
        Assert.Contains(
            "80 % of the run on b, the worst of 2",
            Assert.Single(OverloadWarning.Of([("a", start, new(20, 13)), ("b", start, new(20, 18))])));
    }

    [Fact]
    public async Task An_address_that_a_host_does_not_have_is_refused()
    {
        await using Node node = new();

        IEnumerable<string> reasons = await AddressCheck.GetRefusalReasonsAsync(
            [(new("a", null, "127.0.0.1", null), node), (new("b", null, "2001:db8::1", null), node)]);

        Assert.StartsWith("b does not have the address 2001:db8::1", Assert.Single(reasons));
    }
}
