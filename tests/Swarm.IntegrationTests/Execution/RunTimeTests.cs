using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>What counts as an attempt's running time, and when its limit applies.</summary>
public sealed class RunTimeTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_map_gets_its_SIGTERM_at_its_limit()
    {
        await using TestNet net = new() { RunTime = _time };
        TestSite site = net.Add("alpha", new ExecutionOptions { KillGrace = TimeSpan.FromSeconds(30) });
        string marks = Path.GetDirectoryName(site.WriteOutside("marks/.keep", ""))!;
        string line = $"trap 'touch {marks}/terminated; exit' TERM; touch {marks}/ready; while :; do sleep 0.1; done";
        Task<ActivityOutcome.Failed> end = site.Fail(Orders.Single(
            Orders.Spec("map", ["sh", "-c", line], null, ("count", "2")) with { TimeLimit = TimeSpan.FromSeconds(2) }));
        await TempFolder.WaitForFileAsync($"{marks}/ready");

        _time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(ErrorCode.TimedOut, (await end).Code);
        Assert.True(File.Exists($"{marks}/terminated"));
    }

    [Fact]
    public async Task Time_before_the_program_starts_does_not_count_as_running()
    {
        await using TestNet net = new() { RunTime = _time };
        net.Plugins.Add(new SlowPlugin(_time));

        ActivityOutcome outcome = await net.Add("alpha").Start(Orders.Single(Orders.Spec("slow", [], null)));

        Assert.Equal(3_000_000, Assert.IsType<ActivityOutcome.Succeeded>(outcome).Figures.RunMicros);
    }

    private sealed class SlowPlugin(FakeTimeProvider time) : IActivityPlugin
    {
        public string Name => "slow";

        public string Description => "takes a minute to prepare and three seconds to run";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
            Take(60);

        public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
            Take(3);

        private ValueTask<PluginOutcome> Take(int seconds)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            return ValueTask.FromResult(PluginOutcome.Done);
        }
    }
}
