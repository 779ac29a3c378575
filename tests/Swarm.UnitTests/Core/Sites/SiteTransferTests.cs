using Swarm.Agent.Sites;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>A transfer from another site waits ten seconds for the next gateway.</summary>
public sealed class SiteTransferTests
{
    [Fact]
    public async Task Each_outage_of_a_transfer_of_hours_gets_the_whole_wait()
    {
        SkippingTime time = new();
        int tries = 0;

        await Assert.ThrowsAsync<SwarmException>(() => SiteContent.RetryAsync<int>(
            () =>
            {
                time.Advance(TimeSpan.FromHours(++tries <= 3 ? 1 : 0));
                throw new SwarmException(ErrorCode.PeerUnreachable, "cut");
            },
            time,
            CancellationToken.None));

        Assert.InRange(time.Waits.Sum(), 10_000, 11_000);
    }
}
