using System.Collections.Concurrent;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// A restarted agent finds the external jobs of its previous process. These tests write the saved job handle
/// themselves.
/// </summary>
public sealed class DetachedJobsTests : IAsyncLifetime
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

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_next_attempt_reattaches_to_the_job_and_keeps_its_outputs()
    {
        RunOrder first = Orders.Of(_graph, "job");
        string old = SaveHandle(first);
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
    public async Task The_sandbox_or_container_is_not_set_up_again_on_reattach(string option, string value)
    {
        ActivitySpec enclosed = _graph.Activities[0] with
        {
            Options = new Dictionary<string, string> { [option] = value },
        };
        RunOrder first = Orders.Single(enclosed);
        SaveHandle(first);
        await Restart().Succeed(first with { Attempt = new Attempt(2) });

        Assert.Equal(["attach J1 1"], _plugin.Calls);
    }

    [Theory]
    [InlineData("right", null)]
    [InlineData("wrong", ErrorCode.OutputRejected)]
    public async Task A_shared_input_is_checked_after_reattaching(string found, ErrorCode? code)
    {
        RunOrder first = Orders.Of(_graph, "job");
        await SaveSharedInputAsync(first, found);

        ActivityOutcome outcome = await Restart().Start(first with { Attempt = new Attempt(2) });

        Assert.Equal(code, outcome is ActivityOutcome.Succeeded ? null : ((ActivityOutcome.Failed)outcome).Code);
    }

    [Fact]
    public async Task A_shared_input_keeps_the_mode_that_a_job_set_until_the_job_ends()
    {
        const ushort Executable = 0b101_101_101;
        RunOrder order = Orders.Of(_graph, "job");
        string published = _folder.Below("published");
        Assert.True(FileCalls.TryLink(await SaveSharedInputAsync(order, "right"), published));
        FileCalls.SetMode(published, Executable);
        TestSite site = Restart();
        (_plugin.Hangs, _plugin.Detaches) = (true, true);
        order = order with { Attempt = new Attempt(2) };
        _ = site.Start(order);
        await CallsAsync(1);

        RemoveFromView(site, order);
        await site.WaitUntilIdleAsync();
        Assert.Equal(Executable, FileCalls.Stat(published, follow: false)?.Permissions);

        _plugin.Hangs = false;
        await site.Succeed(order with { Attempt = new Attempt(3) });
        Assert.Equal(FileStat.ReadOnly, FileCalls.Stat(published, follow: false)?.Permissions);
    }

    [Fact]
    public async Task A_job_with_other_inputs_is_canceled_before_the_rerun()
    {
        RunOrder first = Orders.Of(_graph, "job");
        SaveHandle(first);
        TestSite site = Restart();
        await site.Succeed(WithOtherInputs(site, attempt: 2));

        Assert.Equal(["abandon J1", "execute 2"], _plugin.Calls);
    }

    [Fact]
    public async Task The_element_journal_of_a_lost_job_is_kept_for_the_rerun()
    {
        string old = SaveHandle(Orders.Of(_graph, "job"));
        string journal = Path.Combine(old, "view/job/elements.tsv");
        await File.WriteAllTextAsync(journal, "");
        _plugin.IsLost = true;
        await Restart().Succeed(Orders.Of(_graph, "job", attempt: 2));

        Assert.Equal(["attach J1 1", "abandon J1", "execute 2"], _plugin.Calls);
        Assert.True(File.Exists(journal));
        Assert.False(SavedJobHandle.IsIn(old));
    }

    [Fact]
    public async Task No_rerun_starts_while_the_old_job_cannot_be_canceled()
    {
        SaveHandle(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        _plugin.IsUnreachable = true;
        ActivityOutcome.Failed failed = await site.Fail(WithOtherInputs(site, attempt: 2));
        _plugin.IsUnreachable = false;
        await site.Succeed(WithOtherInputs(site, attempt: 3));

        Assert.Equal(ErrorCode.JobLost, failed.Code);
        Assert.Contains("the job of attempt 1 may still be running", failed.Message, StringComparison.Ordinal);
        Assert.Equal(["abandon J1", "abandon J1", "execute 3"], _plugin.Calls);
    }

    [Fact]
    public async Task The_handle_of_a_job_that_could_not_be_canceled_is_kept()
    {
        string old = SaveHandle(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        _plugin.IsUnreachable = true;
        site.Runner.AbandonUnknown(_ => false);
        await site.WaitUntilIdleAsync();

        Assert.Equal(["abandon J1"], _plugin.Calls);
        Assert.True(SavedJobHandle.IsIn(old));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_handle_of_a_canceled_run_is_kept_while_its_job_may_be_running(bool isUnreachable)
    {
        TestSite site = Restart();
        _plugin.IsUnreachable = isUnreachable;
        (RunOrder order, Task<ActivityOutcome> end) = await HangAsync(site);
        site.Runner.Cancel(order.Activity, order.Attempt, "the attempt is no longer this agent's");
        site.Runner.Discard(order.Activity, order.Attempt);
        await site.WaitUntilIdleAsync();

        Assert.False(end.IsCompleted);
        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.Equal(isUnreachable, SavedJobHandle.IsIn(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stopping_agent_releases_the_run_at_once_and_keeps_the_handle_if_canceling_fails(
        bool isUnreachable)
    {
        TestSite site = Restart();
        _plugin.IsUnreachable = isUnreachable;
        _plugin.Answer = new TaskCompletionSource();
        (RunOrder order, Task<ActivityOutcome> end) = await HangAsync(site);
        ValueTask stopped = site.Runner.DisposeAsync();

        Assert.Equal(ErrorCode.Draining, Assert.IsType<ActivityOutcome.Released>(await end).Code);

        _plugin.Answer.SetResult();
        await stopped;
        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.Equal(isUnreachable, SavedJobHandle.IsIn(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task The_job_of_a_failed_run_is_canceled_before_the_rerun()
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
    public async Task No_rerun_starts_while_the_job_of_a_failed_run_cannot_be_canceled()
    {
        TestSite site = Restart();
        (_plugin.Fails, _plugin.IsUnreachable) = (true, true);
        RunOrder order = Orders.Of(_graph, "job");
        await site.Fail(order);
        ActivityOutcome.Failed second = await site.Fail(order with { Attempt = new Attempt(2) });
        (_plugin.Fails, _plugin.IsUnreachable) = (false, false);
        await site.Succeed(order with { Attempt = new Attempt(3) });

        Assert.Equal(ErrorCode.JobLost, second.Code);
        Assert.Equal(["execute 1", "abandon J2", "abandon J2", "abandon J2", "execute 3"], _plugin.Calls);
    }

    [Fact]
    public async Task An_agent_reattaches_to_its_job_after_each_removal_from_the_view()
    {
        TestSite site = Restart();
        _plugin.Detaches = true;
        (RunOrder order, _) = await HangAsync(site);
        RemoveFromView(site, order);
        order = order with { Attempt = new Attempt(2) };
        Task<ActivityOutcome> second = site.Start(order);
        await CallsAsync(2);
        RemoveFromView(site, order);
        _plugin.Hangs = false;
        await site.Succeed(order with { Attempt = new Attempt(3) });

        Assert.False(second.IsCompleted);
        Assert.Equal(["execute 1", "attach J2 1", "attach J2 1"], _plugin.Calls);
        Assert.Equal("from outside", site.Read($"campaigns/{_graph.Id}/job/x"));
        Assert.False(Directory.Exists(site.Folders.Run(order.Activity, Attempt.First)));
    }

    [Fact]
    public async Task The_job_of_a_removed_agent_is_canceled_when_another_agent_is_assigned()
    {
        TestSite site = Restart();
        _plugin.Detaches = true;
        (RunOrder order, _) = await HangAsync(site);
        RemoveFromView(site, order);
        AgentId successor = AgentId.Parse("beta");
        site.Runner.OnChange(new CampaignChange(
            _graph.Id, 1, 0, 0, ActivityState.Assigned, new Attempt(2), successor, ErrorCode.None, "", null));
        await site.WaitUntilIdleAsync();

        Assert.Equal(["execute 1", "abandon J2"], _plugin.Calls);
        Assert.False(Directory.Exists(site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task A_plugin_that_cannot_detach_starts_again_after_its_agent_is_removed()
    {
        TestSite site = Restart();
        (RunOrder order, _) = await HangAsync(site);
        RemoveFromView(site, order);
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
    public async Task A_job_is_canceled_when_its_activity_is_reassigned_or_ends(
        ActivityState state, int attempt, string? agent, bool isEnded)
    {
        string old = SaveHandle(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        AgentId? holder = agent is null ? null : AgentId.Parse(agent);
        site.Runner.OnChange(new CampaignChange(
            _graph.Id, 1, 0, 0, state, new Attempt(attempt), holder, ErrorCode.None, "", null));
        await site.WaitUntilIdleAsync();

        Assert.Equal(isEnded ? ["abandon J1"] : [], _plugin.Calls);
        Assert.Equal(!isEnded, Directory.Exists(old));
    }

    [Fact]
    public async Task A_job_of_a_campaign_that_is_not_in_the_log_is_canceled()
    {
        SaveHandle(Orders.Of(_graph, "job"));
        TestSite site = Restart();
        site.Runner.AbandonUnknown(campaign => campaign == _graph.Id);
        site.Runner.AbandonUnknown(_ => false);
        await site.WaitUntilIdleAsync();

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
        await Testbed.Until.HoldsAsync(
            () => _plugin.Calls.Count >= count, TimeSpan.FromMinutes(2), "the plugin is called");
    }

    // The core's effects when its agent is removed from the view and the log closes the attempt.
    private static void RemoveFromView(TestSite site, RunOrder order)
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
    private string SaveHandle(RunOrder order)
    {
        AgentFolders folders = new(_folder.Below("root"));
        string folder = folders.Run(order.Activity, order.Attempt);
        Directory.CreateDirectory(Path.Combine(folder, "view/job"));
        SavedJobHandle.Write(folder, order, "J1");
        return folder;
    }

    private async Task<string> SaveSharedInputAsync(RunOrder first, string found)
    {
        string input = Path.Combine(SaveHandle(first), "view/job/an input");
        await File.WriteAllTextAsync(input, found);
        Workspace old = new(new AgentFolders(_folder.Below("root")), first);
        SharedInput linked = new(
            "an input", Digest.Of("right"u8), FileCalls.Stat(input, follow: false)!.Value.Inode, FileStat.ReadOnly);
        InputWatch.Save(old.Root, [linked]);
        return input;
    }

    /// <summary>A plugin whose jobs outlive the agent.</summary>
    private sealed class OutsidePlugin : IActivityPlugin
    {
        internal ConcurrentQueue<string> Calls { get; } = new();

        internal bool IsUnreachable { get; set; }

        internal bool Hangs { get; set; }

        internal bool Detaches { get; set; }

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
            if (IsUnreachable)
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
            catch (OperationCanceledException) when (Detaches)
            {
                Assert.True(context.TryLeaveRunning());
                throw;
            }
        }
    }
}
