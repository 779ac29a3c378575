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

        ActivityOutcome.Failed failed = await end;
        Assert.Equal(ErrorCode.TimedOut, failed.Code);
        Assert.EndsWith("; 2 of 2 elements had not succeeded: 0, 1", failed.Message);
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

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 3_000_000)]
    public async Task A_job_that_fails_in_its_queue_has_not_run(bool isQueued, long runMicros)
    {
        await using TestNet net = new() { RunTime = _time };
        net.Plugins.Add(new SlowPlugin(_time) { WaitsElsewhere = isQueued, End = new(ErrorCode.Canceled, "removed") });

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(Orders.Single(Orders.Spec("slow", [], null)));

        Assert.Equal((ErrorCode.Canceled, runMicros), (failed.Code, failed.Figures.RunMicros));
    }

    private sealed class SlowPlugin(FakeTimeProvider time) : IActivityPlugin
    {
        public string Name => "slow";

        public bool WaitsElsewhere { get; init; }

        internal PluginOutcome End { get; init; } = PluginOutcome.Done;

        public string Description => "takes a minute to prepare and three seconds to run";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
            Take(60, PluginOutcome.Done);

        public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
            Take(3, End);

        private ValueTask<PluginOutcome> Take(int seconds, PluginOutcome outcome)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            return ValueTask.FromResult(outcome);
        }
    }
}
