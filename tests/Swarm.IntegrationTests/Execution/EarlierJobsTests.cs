using System.Collections.Concurrent;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Fabric;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// A restarted agent finds the external jobs of its previous process. These tests write the saved job handle
/// themselves.
/// </summary>
public sealed class EarlierJobsTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly TestNet _net = TestNet.Create();
    private readonly OutsidePlugin _plugin = new();
    private readonly CampaignGraph _graph = Orders.Graph([], new ActivitySpec
    {
        Name = "job",
        Plugin = "outside",
        Outputs = [DataRef.Parse("x")],
    });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _net.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_next_attempt_goes_on_with_the_job_and_keeps_what_it_made()
    {
        RunOrder first = Orders.Of(_graph, "job");
        string old = Leave(first);
        TestSite site = Restart();
        Assert.True(Directory.Exists(old));

        RunOrder second = first with { Attempt = new Attempt(2) };
        OutputManifest made = await site.Succeed(second);

        Assert.Equal(["attach J1 1"], _plugin.Calls);
        Assert.Equal("x", Assert.Single(made.Files!).Path);
        Assert.Equal("from outside", site.Read($"campaigns/{_graph.Id}/job/x"));
        Assert.False(Directory.Exists(old));
    }

    [Theory]
    [InlineData("sandbox", "yes")]
    [InlineData("container", "alpha://image.tar")]
    public async Task What_stands_around_the_job_is_not_made_again(string option, string value)
    {
        ActivitySpec enclosed = _graph.Activities[0] with
        {
            Options = new Dictionary<string, string> { [option] = value },
        };
        RunOrder first = Orders.Single(enclosed);
        Leave(first);
        await Restart().Succeed(first with { Attempt = new Attempt(2) });

        Assert.Equal(["attach J1 1"], _plugin.Calls);
    }

    [Fact]
    public async Task A_job_with_other_inputs_is_ended_before_it_runs_anew()
    {
        RunOrder first = Orders.Of(_graph, "job");
        Leave(first);
        TestSite site = Restart();
        await site.Succeed(WithOtherInputs(site, attempt: 2));

        Assert.Equal(["abandon J1", "execute 2"], _plugin.Calls);
    }

    [Fact]
    public async Task What_the_elements_of_a_lost_job_left_stays_for_the_attempt_that_runs_anew()
    {
        string old = Leave(Orders.Of(_graph, "job"));
        string journal = Path.Combine(old, "view/job/elements.tsv");
        await File.WriteAllTextAsync(journal, "");
        _plugin.IsLost = true;
        await Restart().Succeed(Orders.Of(_graph, "job", attempt: 2));

        Assert.Equal(["attach J1 1", "abandon J1", "execute 2"], _plugin.Calls);
        Assert.True(File.Exists(journal));
        Assert.False(SavedJobHandle.IsIn(old));
    }

    [Fact]
    public async Task Beside_a_job_that_cannot_be_ended_nothing_is_run_anew()
    {
        Leave(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        _plugin.IsAway = true;
        ActivityOutcome.Failed failed = await site.Fail(WithOtherInputs(site, attempt: 2));
        _plugin.IsAway = false;
        await site.Succeed(WithOtherInputs(site, attempt: 3));

        Assert.Equal(ErrorCode.JobLost, failed.Code);
        Assert.Contains("the job of attempt 1 may still be running", failed.Message, StringComparison.Ordinal);
        Assert.Equal(["abandon J1", "abandon J1", "execute 3"], _plugin.Calls);
    }

    [Fact]
    public async Task What_could_not_be_ended_is_still_known_after_a_restart()
    {
        string old = Leave(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        _plugin.IsAway = true;
        site.Runner.AbandonUnknown(_ => false);
        await site.Quiet();

        Assert.Equal(["abandon J1"], _plugin.Calls);
        Assert.True(SavedJobHandle.IsIn(old));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_note_of_a_canceled_run_stays_as_long_as_its_job_may_run(bool isAway)
    {
        TestSite site = Restart();
        _plugin.IsAway = isAway;
        (RunOrder order, Task<ActivityOutcome> end) = await HangAsync(site);
        site.Runner.Cancel(order.Activity, order.Attempt, "the attempt is no longer this agent's");
        site.Runner.Discard(order.Activity, order.Attempt);
        await site.Quiet();

        Assert.False(end.IsCompleted);
        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.Equal(isAway, SavedJobHandle.IsIn(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_agent_that_stops_answers_at_once_and_keeps_the_note_of_what_it_could_not_end(bool isAway)
    {
        TestSite site = Restart();
        _plugin.IsAway = isAway;
        _plugin.Answer = new TaskCompletionSource();
        (RunOrder order, Task<ActivityOutcome> end) = await HangAsync(site);
        ValueTask stopped = site.Runner.DisposeAsync();

        Assert.Equal(ErrorCode.Draining, Assert.IsType<ActivityOutcome.Released>(await end).Code);

        _plugin.Answer.SetResult();
        await stopped;
        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.Equal(isAway, SavedJobHandle.IsIn(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task What_a_failed_run_began_outside_is_ended_before_it_is_run_anew()
    {
        TestSite site = Restart();
        _plugin.Fails = true;
        RunOrder order = Orders.Of(_graph, "job");
        await site.Fail(order);
        _plugin.Fails = false;
        await site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal(["execute 1", "abandon J2", "execute 2"], _plugin.Calls);
    }

    [Fact]
    public async Task Beside_what_a_failed_run_began_and_nobody_could_end_nothing_is_run_anew()
    {
        TestSite site = Restart();
        (_plugin.Fails, _plugin.IsAway) = (true, true);
        RunOrder order = Orders.Of(_graph, "job");
        await site.Fail(order);
        ActivityOutcome.Failed second = await site.Fail(order with { Attempt = new Attempt(2) });
        (_plugin.Fails, _plugin.IsAway) = (false, false);
        await site.Succeed(order with { Attempt = new Attempt(3) });

        Assert.Equal(ErrorCode.JobLost, second.Code);
        Assert.Equal(["execute 1", "abandon J2", "abandon J2", "abandon J2", "execute 3"], _plugin.Calls);
    }

    [Fact]
    public async Task An_agent_that_was_left_out_goes_on_with_its_job_however_often()
    {
        TestSite site = Restart();
        _plugin.Leaves = true;
        (RunOrder order, _) = await HangAsync(site);
        LeaveOut(site, order);
        order = order with { Attempt = new Attempt(2) };
        Task<ActivityOutcome> second = site.Start(order);
        await CallsAsync(2);
        LeaveOut(site, order);
        _plugin.Hangs = false;
        await site.Succeed(order with { Attempt = new Attempt(3) });

        Assert.False(second.IsCompleted);
        Assert.Equal(["execute 1", "attach J2 1", "attach J2 1"], _plugin.Calls);
        Assert.Equal("from outside", site.Read($"campaigns/{_graph.Id}/job/x"));
        Assert.False(Directory.Exists(site.Folders.Run(order.Activity, Attempt.First)));
    }

    [Fact]
    public async Task The_job_of_an_agent_that_was_left_out_is_ended_when_somebody_else_runs_it()
    {
        TestSite site = Restart();
        _plugin.Leaves = true;
        (RunOrder order, _) = await HangAsync(site);
        LeaveOut(site, order);
        AgentId heir = AgentId.Parse("beta");
        site.Runner.OnChange(new CampaignChange(
            _graph.Id, 1, 0, 0, ActivityState.Assigned, new Attempt(2), heir, ErrorCode.None, "", null));
        await site.Quiet();

        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.False(Directory.Exists(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task A_plugin_that_leaves_nothing_running_begins_anew_when_its_agent_was_left_out()
    {
        TestSite site = Restart();
        (RunOrder order, _) = await HangAsync(site);
        LeaveOut(site, order);
        _plugin.Hangs = false;
        await site.Succeed(order with { Attempt = new Attempt(2) });

        Assert.Equal(["execute 1", "abandon J2", "execute 2"], _plugin.Calls);
    }

    [Theory]
    [InlineData(ActivityState.Assigned, 2, "beta", true)]
    [InlineData(ActivityState.Assigned, 2, "alpha", false)]
    [InlineData(ActivityState.Assigned, 1, "alpha", false)]
    [InlineData(ActivityState.Queued, 2, null, false)]
    [InlineData(ActivityState.Canceled, 2, null, true)]
    [InlineData(ActivityState.Completed, 1, "alpha", true)]
    public async Task A_job_is_ended_when_somebody_else_runs_it_or_nobody_wants_it(
        ActivityState state, int attempt, string? agent, bool isEnded)
    {
        string old = Leave(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        AgentId? holder = agent is null ? null : AgentId.Parse(agent);
        site.Runner.OnChange(new CampaignChange(
            _graph.Id, 1, 0, 0, state, new Attempt(attempt), holder, ErrorCode.None, "", null));
        await site.Quiet();

        Assert.Equal(isEnded ? ["abandon J1"] : [], _plugin.Calls);
        Assert.Equal(!isEnded, Directory.Exists(old));
    }

    [Fact]
    public async Task A_job_of_a_campaign_that_the_log_does_not_know_is_ended()
    {
        Leave(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        site.Runner.AbandonUnknown(campaign => campaign == _graph.Id);
        site.Runner.AbandonUnknown(_ => false);
        await site.Quiet();

        Assert.Equal(["abandon J1"], _plugin.Calls);
    }

    private RunOrder WithOtherInputs(TestSite site, int attempt) => Orders.Of(_graph, "job") with
    {
        Attempt = new Attempt(attempt),
        Inputs = new Dictionary<int, ProducedOutput> { [0] = new(site.Agent, OutputManifest.Empty) },
    };

    // Starts an attempt whose job runs until it is canceled.
    private async Task<(RunOrder Order, Task<ActivityOutcome> End)> HangAsync(TestSite site)
    {
        _plugin.Hangs = true;
        RunOrder order = Orders.Of(_graph, "job");
        Task<ActivityOutcome> end = site.Start(order);
        await CallsAsync(1);
        return (order, end);
    }

    private async Task CallsAsync(int count)
    {
        while (_plugin.Calls.Count < count)
        {
            await Task.Yield();
        }
    }

    // The core's effects when its agent is removed from the view and the log closes the attempt.
    private static void LeaveOut(TestSite site, RunOrder order)
    {
        site.Runner.Cancel(order.Activity, order.Attempt, "the swarm went on without this agent", leavesJobs: true);
        site.Runner.Discard(order.Activity, order.Attempt);
    }

    private TestSite Restart()
    {
        _net.Plugins.Add(_plugin);
        return _net.Add("alpha", fabric: new FabricOptions { Root = _folder.Below("root") });
    }

    // Writes the state of a process that was killed while its job ran.
    private string Leave(RunOrder order)
    {
        AgentFolders folders = new(_folder.Below("root"));
        string folder = folders.Run(order.Activity, order.Attempt);
        Directory.CreateDirectory(Path.Combine(folder, "view/job"));
        SavedJobHandle.Write(folder, order, "J1");
        return folder;
    }

    /// <summary>A plugin whose jobs outlive the agent.</summary>
    private sealed class OutsidePlugin : IActivityPlugin
    {
        internal ConcurrentQueue<string> Calls { get; } = new();

        internal bool IsAway { get; set; }

        internal bool Hangs { get; set; }

        internal bool Leaves { get; set; }

        internal bool Fails { get; set; }

        internal bool IsLost { get; set; }

        internal TaskCompletionSource? Answer { get; set; }

        public string Name => "outside";

        public string Description => "works outside";

        public bool WaitsElsewhere => true;

        public bool EnclosesElsewhere => true;

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
        {
            if (Hangs || Fails)
            {
                await context.RememberAsync("J2", cancellationToken);
            }

            Calls.Enqueue($"execute {context.Attempt}");
            if (Fails)
            {
                return new PluginOutcome(ErrorCode.PluginFailed, "it said nothing more");
            }

            await WorkAsync(context, cancellationToken);
            await File.WriteAllTextAsync(context.OutputPaths[0], "anew", cancellationToken);
            return PluginOutcome.Done;
        }

        public async ValueTask<PluginOutcome?> AttachAsync(
            ActivityContext context, string handle, CancellationToken cancellationToken)
        {
            Calls.Enqueue($"attach {handle} {context.Attempt}");
            if (IsLost)
            {
                return null;
            }

            await WorkAsync(context, cancellationToken);
            await File.WriteAllTextAsync(context.OutputPaths[0], "from outside", cancellationToken);
            return PluginOutcome.Done;
        }

        public async ValueTask AbandonAsync(string handle, CancellationToken cancellationToken)
        {
            Calls.Enqueue($"abandon {handle}");
            await (Answer?.Task ?? Task.CompletedTask);
            if (IsAway)
            {
                throw new SwarmException(ErrorCode.PluginFailed, "nobody answers there");
            }
        }

        private async Task WorkAsync(ActivityContext context, CancellationToken cancellationToken)
        {
            try
            {
                await Task.Delay(Hangs ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, context.Time, cancellationToken);
            }
            catch (OperationCanceledException) when (Leaves)
            {
                Assert.True(context.TryLeaveRunning());
                throw;
            }
        }
    }
}
