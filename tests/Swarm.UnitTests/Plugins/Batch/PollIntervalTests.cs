using Microsoft.Extensions.Time.Testing;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Slurm;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class PollIntervalTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-poll-").FullName;
    private readonly FakeSlurm _slurm = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Listings_keep_the_interval()
    {
        FakeTimeProvider time = new();
        PollThrottle throttle = new(TimeSpan.FromMinutes(2), time);
        await throttle.WaitAsync(CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(119));

        Task next = throttle.WaitAsync(CancellationToken.None).AsTask();

        Assert.False(next.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await next.WaitAsync(s_timeout);
    }

    [Fact]
    public async Task A_cancellation_and_its_lookups_do_not_wait_for_the_interval()
    {
        await using BatchQueue queue = new(new SlurmSystem(), new PluginSite
        {
            Agent = AgentId.Parse("alpha"),
            Folder = _folder,
            Environment = new Dictionary<string, string>(),
            Processes = _slurm,
            Time = TimeProvider.System,
            PollInterval = TimeSpan.FromDays(1),
        });
        await queue.NextAsync();
        _slurm.Add(7, "late", "RUNNING");

        Assert.Equal(["7"], await queue.FindAsync("late", CancellationToken.None).AsTask().WaitAsync(s_timeout));
        Task<JobListing> waiting = queue.FreshAsync(CancellationToken.None).AsTask();
        Assert.True(await queue.CancelAsync(["7"], s_timeout));
        Assert.Null((await waiting.WaitAsync(s_timeout)).Error);
        Assert.Equal(["scancel 7"], _slurm.Calls);
    }
}
