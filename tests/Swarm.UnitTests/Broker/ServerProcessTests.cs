using Swarm.Agent.EventLog.Broker;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Broker;

public sealed class ServerProcessTests
{
    [Fact]
    public async Task What_never_ends_is_not_waited_for_for_ever()
    {
        ObservedTimeProvider time = new();
        Task<bool> waiting = ServerProcess.WaitForExitAsync(() => false, TimeSpan.FromSeconds(10), time, default);
        for (int i = 0; i < 1_000 && !waiting.IsCompleted; i++)
        {
            await Task.WhenAny(waiting, time.WaitForTimerAsync(default));
            time.Advance(TimeSpan.FromMilliseconds(20));
        }

        Assert.False(await waiting.WaitAsync(TimeSpan.FromSeconds(10)));
    }
}
