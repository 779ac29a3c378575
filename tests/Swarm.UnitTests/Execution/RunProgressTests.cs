using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class RunProgressTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Channel<(ActivityState State, string Note)> _reports =
        Channel.CreateBounded<(ActivityState, string)>(
        100);

    [Fact]
    public async Task The_first_report_is_sent_at_once_and_later_ones_are_coalesced()
    {
        RunProgress progress = Make(isWaiting: true);
        progress.Report(new ActivityProgress("Priority") { IsWaiting = true });

        // The clock is stopped, so the throttle interval covers all the following reports.
        Assert.Equal((ActivityState.StagingIn, "Priority"), await _reports.Reader.ReadAsync());
        for (int i = 0; i <= 10; i++)
        {
            progress.Report(new ActivityProgress($"{i} of 10", i / 10.0));
        }

        (ActivityState State, string Note) next = await Next();
        Assert.Equal((ActivityState.Running, "100 %: 10 of 10"), next);
        await progress.EndAsync();
        Assert.False(_reports.Reader.TryRead(out _));
    }

    [Fact]
    public async Task The_time_limit_starts_when_queueing_ends()
    {
        RunProgress progress = Make(isWaiting: true);
        int begun = 0;
        progress.WhenStarted(() => begun++);
        progress.Report(new ActivityProgress("Resources") { IsWaiting = true });
        Assert.Equal(0, begun);
        progress.Report(new ActivityProgress("on n1"));
        progress.Report(new ActivityProgress("still on n1"));
        Assert.Equal(1, begun);

        await progress.EndAsync();
        progress.Report(new ActivityProgress("too late"));
        Make(isWaiting: false).WhenStarted(() => begun++);
        Assert.Equal(2, begun);
    }

    private RunProgress Make(bool isWaiting) => new(
        (state, note) => _reports.Writer.WriteAsync((state, note.Text)), isWaiting, _time, CancellationToken.None);

    // Advances the clock until a throttled report is sent.
    private async Task<(ActivityState State, string Note)> Next()
    {
        (ActivityState, string) report;
        while (!_reports.Reader.TryRead(out report))
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        return report;
    }
}
