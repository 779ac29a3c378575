using Swarm.Agent.EventLog.Broker;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Broker;

public sealed class ServerProcessTests
{
    [Fact]
    public async Task Waiting_for_exit_times_out()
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
