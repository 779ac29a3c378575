using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Support;

public sealed class ClassGateTests
{
    private readonly ClassGate _gate = new(maxClasses: 3);
    private readonly Task[] _classes;

    public ClassGateTests() => _classes = [.. Enumerable.Range(0, 9).Select(_ => _gate.EnterAsync())];

    private int Started => _classes.Count(turn => turn.IsCompleted);

    [Fact]
    public void Free_cores_admit_one_more_class_at_a_time_up_to_the_limit()
    {
        foreach (int expected in new[] { 1, 2, 3, 3 })
        {
            Assert.Equal(expected, Started);
            _gate.Observe(freeCores: 2);
        }
    }

    [Theory]
    [InlineData(0.2, 3)]
    [InlineData(0, 2)]
    public void A_class_that_ends_is_replaced_unless_the_machine_is_saturated(double freeCores, int started)
    {
        _gate.Observe(freeCores: 2);
        _gate.Observe(freeCores);

        _gate.Leave();

        Assert.Equal(started, Started);
    }

    [Fact]
    public void The_longest_class_that_waits_is_next()
    {
        Task[] later = [_gate.EnterAsync(length: 1), _gate.EnterAsync(length: 2)];

        _gate.Leave();

        Assert.Equal((1, false, true), (Started, later[0].IsCompleted, later[1].IsCompleted));
    }

    [Fact]
    public void One_class_runs_even_on_a_saturated_machine()
    {
        _gate.Observe(freeCores: 0);

        _gate.Leave();

        Assert.Equal(2, Started);
    }
}
