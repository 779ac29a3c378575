using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

public sealed class FutureEpochBufferTests
{
    [Fact]
    public void Messages_beyond_the_capacity_or_too_far_ahead_are_counted()
    {
        FutureEpochBuffer buffer = new();

        buffer.Add(Report(epoch: 100), epoch: 1);
        for (int i = 0; i < 1030; i++)
        {
            buffer.Add(Report(epoch: 2), epoch: 1);
        }

        Assert.Equal(7, buffer.Dropped);
    }

    private static AgentInput.Peer Report(long epoch) => new(default, new PeerMessage.LatencyReport(epoch, [], []));
}
