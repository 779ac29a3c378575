using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>The search for leftover programs looks again only at processes that may still change.</summary>
public sealed class ProcessTableTests
{
    // Outside a container, the second process is kthreadd.
    [Fact]
    public void A_kernel_thread_is_known_to_have_no_variables() => Assert.False(ProcessTable.HasVariable(2, "NONE="));
}
