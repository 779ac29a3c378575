using Swarm.Agent.EventLog;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.EventLog;

public sealed class UploadRetryTests
{
    [Theory]
    [InlineData(ErrorCode.BrokerUnavailable, false, true)]
    [InlineData(ErrorCode.PoolFull, true, true)]
    [InlineData(ErrorCode.PoolFull, false, false)]
    [InlineData(ErrorCode.BrokerRefused, true, false)]
    public async Task An_upload_waits_45_seconds_for_an_election_or_a_move(ErrorCode code, bool isMoving, bool waits)
    {
        SkippingTime time = new();
        long began = time.GetTimestamp();
        UploadRetry retry = new(() => isMoving, () => true, time);

        SwarmException failure = await Assert.ThrowsAsync<SwarmException>(
            async () => await retry.RunAsync<int>(() => throw new SwarmException(code, "no"), CancellationToken.None));

        Assert.Equal((code, TimeSpan.FromSeconds(waits ? 45 : 0)), (failure.Code, time.GetElapsedTime(began)));
        Assert.Equal(code == ErrorCode.BrokerUnavailable, failure.Message.Contains("a majority of its replicas"));
    }
}
