using Swarm.Sdk.Functions.Hosting;
using Xunit;

namespace Swarm.UnitTests.Sdk.Functions;

/// <summary>No call sees a captured value that another has changed. An array stands for the function.</summary>
public sealed class SharedFunctionTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(500_000)]
    public void Calls_share_the_value_of_a_future_until_one_changes_it(int length)
    {
        int reads = 0;
        SharedFunction function = new(isCalledOnce: false, read: onCapture =>
        {
            int[] value = new int[length];
            onCapture(null, value, typeof(int[]));
            reads++;
            return value;
        });

        for (int call = 0; call < 30; call++)
        {
            int[] value = (int[])function.Current;
            Assert.Equal(0, value[^1]);
            value[^1] = call is 20 or 21 ? 1 : 0;
            function.EndCall();
        }

        Assert.Equal(3, reads);
    }
}
