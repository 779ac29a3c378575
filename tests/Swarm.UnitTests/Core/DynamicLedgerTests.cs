using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation.Losses;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>How the replicated state applies generators, approvals and hooks.</summary>
public sealed class DynamicLedgerTests
{
    private static readonly CampaignOwner s_ann = new("ann", []);
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);
    private static readonly ActivityOutcome s_failed =
        new ActivityOutcome.Failed(ErrorCode.ExitCode, "1", RunFigures.None);

    private readonly LogBuilder _log = new();

    [Fact]
    public void A_repeated_or_stale_result_adds_nothing()
    {
        MemberKey a = _log.Found("a");
        CampaignRecord campaign = _log.Submit(s_ann, null, Lines());
        _log.Run(campaign.Graph, 0, s_done);
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 1, a);
        RunResult result = new(activity, attempt, s_done) { Expansion = new ExpansionResult(["x", "y"]) };

        _log.Read("a", new LogEntry.Finished(a, [result with { Attempt = attempt.Next }]));
        Assert.Equal(3, campaign.Activities.Length);
        _log.Read("a", new LogEntry.Finished(a, [result, result]));
        _log.Read("a", new LogEntry.Finished(a, [result]));

        Assert.Equal([Completed, Completed, Created, Queued, Queued], States(campaign));
        Assert.Equal(["y"], campaign.Graph.Activities[4].Arguments);
    }

    [Fact]
    public void A_generator_without_a_result_fails()
    {
        _log.Found("a");
        CampaignRecord campaign = _log.Submit(s_ann, null, Lines());
        _log.Run(campaign.Graph, 0, s_done);

        _log.Run(campaign.Graph, 1, s_done);

        Assert.Equal([Completed, Failed, Skipped], States(campaign));
    }

    [Fact]
    public void Before_its_protocol_version_a_campaign_runs_as_older_agents_read_it()
    {
        _log.Found("a", ProtocolVersion.CampaignControls);
        CampaignRecord campaign = _log.Submit(
            s_ann, null, [.. Lines(), Step("gate") with { NeedsApproval = true }, Hook("hook", HookEvent.Failure)]);
        long micros = _log.State.BrokerMicros;
        _log.Read("a", new LogEntry.ApprovalDecided(campaign.Graph.Id, "gate", false, ""));
        Assert.Equal(micros, _log.State.BrokerMicros);

        _log.Run(campaign.Graph, 0, s_done);
        _log.Run(campaign.Graph, 1, s_done);

        Assert.Equal([Completed, Completed, Queued, Queued, Queued], States(campaign));
    }

    [Fact]
    public void Only_the_owner_approves_and_a_resumed_campaign_keeps_the_approval()
    {
        _log.Found("a");
        ActivitySpec[] specs = [Step("gate") with { NeedsApproval = true }, Hook("hook", HookEvent.Start)];
        CampaignRecord campaign = _log.Submit(s_ann, null, specs);
        LogEntry.ApprovalDecided approval = new(campaign.Graph.Id, "gate", true, "");

        _log.Read(
            "a", approval with { Requester = new Requester(new CampaignOwner("bob", [CampaignOwner.Operators]), 1) });
        _log.Read("a", approval with { Requester = new Requester(s_ann with { VerificationError = "revoked" }, 2) });
        Assert.Equal(Created, campaign.Activities[0].State);
        _log.Read("a", approval with { Requester = new Requester(s_ann, 3) });
        _log.Run(campaign.Graph, 0, s_done);
        _log.Run(campaign.Graph, 1, s_done);

        CampaignRecord resumed = _log.Submit(s_ann, campaign.Graph.Id, specs);
        Assert.Equal((true, false), (resumed.IsReuseCheck(0), resumed.IsReuseCheck(1)));
    }

    [Fact]
    public void The_hooks_of_an_activity_follow_its_start_failure_and_retry()
    {
        MemberKey a = _log.Found("a");
        CampaignRecord campaign = _log.Submit(
            s_ann, null, [Step("job"), .. Enum.GetValues<HookEvent>().Select(on => Hook($"{on}", on, "job"))]);
        Assert.Equal([Queued, Created, Created, Created, Created], States(campaign));

        (ActivityId, Attempt) run = _log.Assign(campaign.Graph, 0, a);
        Assert.Equal([Assigned, Queued, Created, Created, Created], States(campaign));
        _log.End(run, a, s_failed);
        Assert.Equal([Failed, Queued, Skipped, Queued, Queued], States(campaign));
        IReadOnlyDictionary<string, string> first = campaign.OrderOf(4, Attempt.First).Spec.Environment;
        Array.ForEach([1, 3, 4], hook => _log.Run(campaign.Graph, hook, s_done));

        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        _log.Run(campaign.Graph, 0, s_done);
        Assert.Equal([Completed, Queued, Queued, Skipped, Queued], States(campaign));
        IReadOnlyDictionary<string, string> second = campaign.OrderOf(4, Attempt.First).Spec.Environment;
        Assert.Equal(("failure", "success"), (first[ActivityHook.EventVariable], second[ActivityHook.EventVariable]));
        Assert.NotEqual(first[ActivityHook.IdVariable], second[ActivityHook.IdVariable]);

        Array.ForEach([1, 2, 4], hook => _log.Run(campaign.Graph, hook, s_done));
        Assert.Equal(Completed, campaign.State);
        Assert.Empty(RetrySelector.Of(campaign, [], []));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [InlineData("job", true)]
    [InlineData("job", false)]
    public void An_end_hook_that_runs_during_a_retry_is_told_of_its_success(string? target, bool endsFirst)
    {
        (CampaignRecord campaign, Action endHook) = RetryWhileHookRuns(target, ProtocolVersion.LateSuccess);
        Action[] ends = [endHook, () => _log.Run(campaign.Graph, 0, s_done)];

        Array.ForEach(endsFirst ? ends : [ends[1], ends[0]], end => end());

        Assert.Equal([Completed, Queued], States(campaign));
        Assert.Equal("success", campaign.OrderOf(1, new Attempt(2)).Spec.Environment[ActivityHook.EventVariable]);
        _log.Run(campaign.Graph, 1, s_done);
        Assert.Equal(Completed, campaign.State);
    }

    // A hook that itself retries a campaign which keeps failing must not run for ever.
    [Theory]
    [InlineData(ProtocolVersion.LateSuccess, Failed)]
    [InlineData(ProtocolVersion.LateSuccess - 1, Completed)]
    public void It_does_not_run_again_for_another_failure_or_under_an_older_protocol(int protocol, ActivityState end)
    {
        (CampaignRecord campaign, Action endHook) = RetryWhileHookRuns(null, protocol);

        endHook();
        _log.Run(campaign.Graph, 0, end == Failed ? s_failed : s_done);

        Assert.Equal(end, campaign.State);
    }

    [Theory]
    [InlineData(ProtocolVersion.BlockHooks - 1, Created, Skipped, Skipped)]
    [InlineData(ProtocolVersion.BlockHooks, Queued, Created, Queued)]
    public void A_block_starts_with_its_generator_and_fails_when_all_items_have_ended(
        int protocol, ActivityState start, ActivityState meanwhile, ActivityState end)
    {
        MemberKey a = _log.Found("a", protocol);
        CampaignRecord campaign = _log.Submit(
            s_ann, null, [.. Lines(), .. Enum.GetValues<HookEvent>().Select(on => Hook($"{on}", on, "each"))]);
        _log.Run(campaign.Graph, 0, s_done);

        Generate(campaign, a, "x", "y");
        Assert.Equal(start, campaign.Activities[3].State);
        _log.Run(campaign.Graph, 7, s_failed);
        Assert.Equal([meanwhile, meanwhile], States(campaign).Take(5..7));
        _log.Run(campaign.Graph, 8, s_done);

        Assert.Equal([Skipped, end, end], States(campaign).Take(4..7));
    }

    [Fact]
    public void A_block_whose_input_failed_has_no_event()
    {
        _log.Found("a");
        CampaignRecord campaign = _log.Submit(
            s_ann, null, [.. Lines(), .. Enum.GetValues<HookEvent>().Select(on => Hook($"{on}", on, "each"))]);

        _log.Run(campaign.Graph, 0, s_failed);

        Assert.Equal([Skipped], States(campaign).Skip(1).Distinct());
        Assert.Equal(Failed, campaign.State);
    }

    [Theory]
    [InlineData("after", "x", true)]
    [InlineData("after", "y", false)]
    [InlineData("later", "x", true)]
    [InlineData("later", "y", false)]
    [InlineData("beside", "x", true)]
    [InlineData("beside", "y", false)]
    [InlineData("nowhere", "y", false)]
    public void A_resumed_block_keeps_an_approval_only_for_the_same_item(string where, string first, bool isKept)
    {
        MemberKey a = _log.Found("a");
        string[] item = ["%%1.text%%"];
        ActivitySpec erase = Step("erase") with { After = ["ok"] };
        ActivitySpec find = Step("find") with { Arguments = item, Outputs = [DataRef.Parse("f")] };
        ActivitySpec[] body = where switch
        {
            "after" => [erase with { Arguments = item }],
            "later" => [erase, Step("last") with { After = ["erase"], Arguments = item }],
            "beside" => [find, erase with { Inputs = [new(new DataRef.Output("find", "f"), "f")] }],
            _ => [],
        };
        ActivitySpec[] specs = Lines([Step("ok") with { NeedsApproval = true }, .. body]);
        CampaignRecord campaign = _log.Submit(s_ann, null, specs);
        _log.Run(campaign.Graph, 0, Listing("x"));
        Generate(campaign, a, "x");
        _log.Read("a", new LogEntry.ApprovalDecided(campaign.Graph.Id, "each.ok.1", true, ""));
        _log.Run(campaign.Graph, 3, s_done);

        CampaignRecord resumed =
            _log.Submit(s_ann, campaign.Graph.Id, [specs[0] with { Arguments = ["more"] }, .. specs[1..]]);
        _log.Run(resumed.Graph, 0, Listing($"{first} z"));
        Generate(resumed, a, first, "z");

        Assert.Equal((isKept, !isKept), (resumed.IsReuseCheck(3), ApprovalTransitions.IsWaiting(resumed, 3)));
    }

    [Theory]
    [InlineData(true, true, ProtocolVersion.ExactApprovals - 1, 1)]
    [InlineData(true, true, ProtocolVersion.ExactApprovals, 2)]
    [InlineData(true, false, ProtocolVersion.ExactApprovals, 1)]
    [InlineData(false, true, ProtocolVersion.ExactApprovals - 1, 1)]
    [InlineData(false, true, ProtocolVersion.ExactApprovals, 2)]
    [InlineData(false, false, ProtocolVersion.ExactApprovals, 1)]
    public void The_owner_is_asked_again_if_a_resume_or_a_loss_changes_what_was_approved(
        bool isResumed, bool isChanged, int protocol, int requests) =>
        Assert.Equal(requests, ApprovalCommand.CountRequests(isResumed, isChanged, protocol));

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(false, true, 1)]
    [InlineData(true, false, 2)]
    [InlineData(true, true, 2)]
    public void A_resumed_program_asks_again_after_a_changed_step(bool isChanged, bool isAwaited, int requests) =>
        Assert.Equal(requests, ApprovalCommand.CountRequestsOfProgram(isChanged, isAwaited));

    [Fact]
    public void A_policy_that_lists_plugins_allows_generated_work_only_with_expand()
    {
        ActivitySpec generated = Step("x") with { GeneratedBy = "g" };
        AllowRule rule = new(["ann"]) { Plugins = ["noop"] };

        Assert.Null(rule.GetRefusalReason(Step("x")));
        Assert.Contains("no generated work", rule.GetRefusalReason(generated));
        Assert.Null((rule with { Plugins = ["noop", Expansion.Plugin] }).GetRefusalReason(generated));
    }

    private static ActivitySpec Step(string name) => new() { Name = name, Plugin = "noop" };

    private static ActivitySpec Hook(string name, HookEvent on, string? target = null) =>
        Step(name) with { Hook = new ActivityHook(on, target) };

    private static ActivityOutcome.Succeeded Listing(string text) => new(
        OutputManifest.Of([new("f", 1, Digest.Of(System.Text.Encoding.UTF8.GetBytes(text)), false)]), RunFigures.None);

    private static ActivitySpec[] Lines(ActivitySpec[]? body = null) =>
    [
        Step("list") with { Outputs = [DataRef.Parse("f")] },
        .. new Expansion(ExpansionKind.EachLine, "each")
        {
            Body = new SubCampaign(body ?? [Step("job") with { Arguments = ["%%1.text%%"] }], []),
        }.ToActivities(Step("each"), new DataRef.Output("list", "f")),
    ];

    private static IEnumerable<ActivityState> States(CampaignRecord campaign) =>
        campaign.Activities.ToArray().Select(record => record.State);

    private (CampaignRecord Campaign, Action EndHook) RetryWhileHookRuns(string? target, int protocol)
    {
        MemberKey a = _log.Found("a", protocol);
        CampaignRecord campaign = _log.Submit(s_ann, null, [Step("job"), Hook("tell", HookEvent.End, target)]);
        _log.Run(campaign.Graph, 0, s_failed);
        (ActivityId, Attempt) hook = _log.Assign(campaign.Graph, 1, a);
        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        return (campaign, () => _log.End(hook, a, s_done));
    }

    private void Generate(CampaignRecord campaign, MemberKey agent, params string[] items)
    {
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 1, agent);
        RunResult result = new(activity, attempt, s_done) { Expansion = new ExpansionResult(items) };
        _log.Read("a", new LogEntry.Finished(agent, [result]));
    }
}
