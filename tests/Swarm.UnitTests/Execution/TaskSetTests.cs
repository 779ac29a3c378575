using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>The owner of a task set awaits all its tasks, however they end.</summary>
public sealed class TaskSetTests
{
    [Fact]
    public async Task The_first_failure_is_reported_and_later_ones_do_not_break_the_wait()
    {
        TaskSet tasks = new();
        TaskCompletionSource late = new();
        InvalidOperationException first = new("first");
        tasks.Start(() => Task.FromException(first));
        Assert.Same(first, await tasks.Failed);
        tasks.Start(async () =>
        {
            await late.Task;
            throw new InvalidOperationException("second");
        });

        Task all = tasks.WhenAllAsync();
        late.SetResult();
        await all;

        Assert.Equal(0, tasks.Count);
        Assert.Same(first, await tasks.Failed);
    }
}
