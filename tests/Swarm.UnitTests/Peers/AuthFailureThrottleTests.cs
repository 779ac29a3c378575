using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers.Enrolment;
using Xunit;

namespace Swarm.UnitTests.Peers;

public sealed class AuthFailureThrottleTests
{
    [Fact]
    public async Task Disconnecting_while_delayed_does_not_lift_the_throttle_for_others()
    {
        AuthFailureThrottle throttle = new(new FakeTimeProvider());
        using CancellationTokenSource hungUp = new();
        Task[] waiting = [.. Enumerable.Range(0, 100).Select(_ => throttle.DelayAsync(hungUp.Token))];
        Assert.Equal(36, waiting.Count(pause => pause.IsCompleted));

        await hungUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));

        Assert.False(throttle.DelayAsync(CancellationToken.None).IsCompleted);
    }
}
