using Swarm.Agent.Control.Data;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Control;

/// <summary>The message for a requested file that an activity did not produce.</summary>
public sealed class MissingFileTests
{
    [Theory]
    [InlineData(ActivityState.Failed, 0, "'mean' failed, so it has no outputs")]
    [InlineData(ActivityState.Skipped, 0, "'mean' was skipped, so it has no outputs")]
    [InlineData(ActivityState.Completed, 0, "'mean' produced no files")]
    [InlineData(ActivityState.Completed, 1, "'mean' produced only 0.txt")]
    [InlineData(
        ActivityState.Completed,
        12,
        "'mean' produced only 0.txt, 1.txt, 2.txt, 3.txt, 4.txt, 5.txt, 6.txt, 7.txt, 8.txt, 9.txt and 2 more")]
    [InlineData(
        ActivityState.Running, 0, "'mean' has not ended yet; its outputs are available once it completes")]
    public void The_message_describes_the_state_of_the_activity(ActivityState state, int files, string expected)
    {
        OutputFile[] produced =
            [.. Enumerable.Range(0, files).Select(i => new OutputFile($"{i}.txt", 1, Digest.Of("x"u8), false))];

        Assert.Equal(expected, DataRequestHandler.DescribeMissingFile("mean", state, produced));
    }
}
