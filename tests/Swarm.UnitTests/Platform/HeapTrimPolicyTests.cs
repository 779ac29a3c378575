using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

public sealed class HeapTrimPolicyTests
{
    private readonly HeapTrimPolicy _policy = new();
    private long _allocated;

    [Fact]
    public void A_starved_agent_makes_no_pause_until_it_has_recovered()
    {
        HeapTrimPolicy policy = new();
        HeapTrim[] Trims(bool isStarved) =>
            [.. Enumerable.Range(0, 10).Select(_ => policy.Next(8 << 20, TimeSpan.Zero, isStarved))];

        Assert.All(Trims(isStarved: true), trim => Assert.Equal(HeapTrim.None, trim));
        Assert.Contains(HeapTrim.Full, Trims(isStarved: false));
    }

    [Fact]
    public void A_busy_agent_is_never_interrupted() =>
        Assert.All(Pass(20, megabytes: 16), trim => Assert.Equal(HeapTrim.None, trim));

    [Fact]
    public void The_heap_is_compacted_once_after_each_period_of_work()
    {
        for (int period = 0; period < 2; period++)
        {
            Pass(3, megabytes: 100);

            List<HeapTrim> idle = Pass(100, megabytes: 0);

            Assert.Single(idle, HeapTrim.Full);
            Assert.Equal(TimeSpan.FromSeconds(30), (idle.IndexOf(HeapTrim.Full) + 1) * HeapTrimPolicy.Interval);
        }
    }

    [Fact]
    public void Work_that_comes_often_postpones_the_compaction()
    {
        for (int period = 0; period < 5; period++)
        {
            Pass(1, megabytes: 100);

            Assert.DoesNotContain(HeapTrim.Full, Pass(5, megabytes: 0));
        }
    }

    [Fact]
    public void A_heap_whose_collection_could_look_like_a_failure_is_not_compacted() =>
        Assert.DoesNotContain(HeapTrim.Full, Pass(100, megabytes: 0, pauseSeconds: 1));

    [Fact]
    public void Idle_garbage_is_collected_every_four_megabytes()
    {
        Pass(6, megabytes: 0);

        Assert.Equal([HeapTrim.None, HeapTrim.Young, HeapTrim.None, HeapTrim.Young], Pass(4, megabytes: 2));
    }

    private List<HeapTrim> Pass(int intervals, int megabytes, double pauseSeconds = 0.1) =>
    [
        .. Enumerable.Range(0, intervals)
            .Select(_ => _policy.Next(_allocated += (long)megabytes << 20, TimeSpan.FromSeconds(pauseSeconds))),
    ];
}
