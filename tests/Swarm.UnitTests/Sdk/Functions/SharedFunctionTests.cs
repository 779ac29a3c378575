using Swarm.Sdk.Functions.Hosting;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>No call succeeds with a captured value that another changed. An array stands for the function.</summary>
public sealed class SharedFunctionTests
{
    [Fact]
    public void Calls_share_a_value_until_one_changes_it()
    {
        SharedFunction function = Create(secondsPerReading: 0);
        int[] shared = (int[])function.Next();
        Assert.Same(shared, function.Next());

        shared[^1]++;

        Assert.Equal([1, 1], [++((int[])function.Next())[^1], ++((int[])function.Next())[^1]]);
        function.Finish();
    }

    [Fact]
    public void The_first_call_is_checked_however_long_that_takes()
    {
        SharedFunction function = Create(secondsPerReading: 1);

        Assert.Equal([1, 1], [++((int[])function.Next())[0], ++((int[])function.Next())[0]]);
    }

    [Fact]
    public void A_change_between_two_slow_checks_fails_the_activity()
    {
        SharedFunction function = Create(secondsPerReading: 1);
        function.Next();
        ((int[])function.Next())[0]++;
        function.Next();

        Assert.Contains("captured Int32[]", Assert.Throws<InvalidOperationException>(function.Finish).Message);
    }

    private static SharedFunction Create(int secondsPerReading) => new(
        onRead =>
        {
            int[] value = new int[5000];
            onRead?.Invoke(value, typeof(int[]));
            return value;
        },
        new SteppingClock(secondsPerReading));

    private sealed class SteppingClock(int seconds) : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => _now += seconds;
    }
}
