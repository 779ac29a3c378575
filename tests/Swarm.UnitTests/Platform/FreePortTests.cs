using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

/// <summary>Two agents of one host do not choose the same port before their servers have started.</summary>
public sealed class FreePortTests
{
    [Fact]
    public void A_port_that_was_found_is_claimed() => Assert.False(PortClaim.TryTake(FreePort.Find()));
}
