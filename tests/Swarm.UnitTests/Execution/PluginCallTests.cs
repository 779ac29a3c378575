using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class PluginCallTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_plugin_that_ignores_its_time_limit_is_abandoned()
    {
        HangingPlugin plugin = new();
        Task<PluginOutcome?> run = RunAsync(plugin, TimeSpan.FromSeconds(10), CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(20));
        Assert.True(plugin.WasCanceled);
        Assert.False(run.IsCompleted);

        _time.Advance(TimeSpan.FromMinutes(6));
        Assert.Equal(ErrorCode.TimedOut, (await run)!.Code);
    }

    [Fact]
    public async Task A_plugin_that_ignores_cancellation_is_abandoned()
    {
        using CancellationTokenSource cancel = new();
        Task<PluginOutcome?> run = RunAsync(new HangingPlugin(), null, cancel.Token);
        await cancel.CancelAsync();
        _time.Advance(TimeSpan.FromMinutes(6));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
    }

    [Fact]
    public async Task A_job_that_finished_after_its_limit_says_that_it_was_not_asked_for_a_checkpoint()
    {
        PluginOutcome late = PluginOutcome.Done with { Ran = (DateTime.UnixEpoch, DateTime.UnixEpoch.AddSeconds(50)) };

        PluginOutcome? outcome =
            await RunAsync(new HangingPlugin { Outcome = late }, TimeSpan.FromSeconds(30), CancellationToken.None);

        Assert.Equal(ErrorCode.TimedOut, outcome!.Code);
        Assert.Equal(
            "ran longer than its limit of 30 s, and finished before the agent could stop it, so it was never asked to "
            + "bring its checkpoint up to date",
            outcome.Message);
    }

    private Task<PluginOutcome?> RunAsync(IActivityPlugin plugin, TimeSpan? limit, CancellationToken cancellationToken)
    {
        ActivityContext context = new()
        {
            Id = new ActivityId(CampaignId.Parse("c"), 0),
            Attempt = Attempt.First,
            Spec = new() { Name = "x", Plugin = plugin.Name, TimeLimit = limit, Checkpoint = new(["state"]) },
            Arguments = [],
            WorkingDirectory = "/",
            Inputs = [],
            OutputPaths = [],
            Environment = new Dictionary<string, string>(),
            OutputLogPath = "",
            ErrorLogPath = "",
            Processes = null!,
            Time = _time,
        };
        RunProgress progress = new((_, _) => ValueTask.CompletedTask, false, _time, CancellationToken.None);
        return PluginCall.RunInTimeAsync(plugin, context, progress, null, cancellationToken).AsTask();
    }

    /// <summary>A plugin that hangs and ignores cancellation, unless it has an outcome.</summary>
    private sealed class HangingPlugin : IActivityPlugin
    {
        internal bool WasCanceled { get; private set; }

        internal PluginOutcome? Outcome { get; init; }

        public string Name => "deaf";

        public string Description => "hangs";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
        {
            cancellationToken.Register(() => WasCanceled = true);
            return Outcome ?? await new TaskCompletionSource<PluginOutcome>().Task;
        }
    }
}
