using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

public sealed class CpuStarvationTests
{
    [Fact]
    public void A_process_is_starved_while_it_mostly_waits_for_a_cpu_and_shortly_after()
    {
        FakeTimeProvider time = new();
        TimeSpan waited = default;
        CpuStarvation starvation = new(time, () => waited);
        bool AfterSecond(double wait)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            waited += TimeSpan.FromSeconds(wait);
            return starvation.IsStarved;
        }

        Assert.Equal([false, true, true, true, true, false], Array.ConvertAll([0.3, 0.8, 0, 0, 0, 0], AfterSecond));
    }
}
