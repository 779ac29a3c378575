using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers.Enrolment;
using Xunit;

namespace Swarm.UnitTests.Peers;

public sealed class GuessPausesTests
{
    [Fact]
    public async Task Whoever_hangs_up_while_it_waits_takes_no_pause_from_others()
    {
        AuthFailureThrottle pauses = new(new FakeTimeProvider());
        using CancellationTokenSource hungUp = new();
        Task[] waiting = [.. Enumerable.Range(0, 100).Select(_ => pauses.DelayAsync(hungUp.Token))];
        Assert.Equal(36, waiting.Count(pause => pause.IsCompleted));

        await hungUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));

        Assert.False(pauses.DelayAsync(CancellationToken.None).IsCompleted);
    }
}
