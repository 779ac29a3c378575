using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>Which earlier results are offered for reuse, and how the outcome of the reuse check is applied.</summary>
public sealed class ResumeTests
{
    private readonly LogBuilder _log = new();
    private readonly MemberKey _a;
    private readonly MemberKey _b;
    private readonly MemberKey _c;

    public ResumeTests()
    {
        _a = _log.Found("a");
        (_b, _c) = (_log.Join("b"), _log.Join("c"));
        _log.Install([_a], _a, _b, _c);
    }

    public static TheoryData<string> SpecProperties =>
        [.. typeof(ActivitySpec).GetProperties().Select(property => property.Name)];

    [Fact]
    public void A_batch_job_is_reused_although_its_request_has_changed() =>
        Assert.True(Swarm.Simulation.Losses.EditCommand.IgnoresOnlyRequests());

    [Fact]
    public void An_unchanged_activity_is_checked_at_its_holder_without_bids_or_cores()
    {
        CampaignRecord first = Submit(null, Step("one"), Step("two", "one"));
        Run(first, 0, _b);

        CampaignRecord second = Submit(first, Step("one"), Step("two", "one"));

        Assert.Equal((Assigned, _b), (second.Activities[0].State, second.Activities[0].Holder));
        Assert.Equal(0, _log.State.Ledger.HeldMilliCores(_b.Agent));
        Assert.Equal(new Resources(0), OrderOf(second, 0).Spec.Resources);
        Confirm(second, 0);
        Assert.True(_log.LastResult.Changes.First(change => change.State == Completed).Figures!.IsReused);
        Assert.Empty(_log.LastResult.Ended);
        Assert.Equal(Queued, second.Activities[1].State);
        Assert.Equal("it did not complete in c0", second.RerunReason(1));
    }

    [Theory]
    [MemberData(nameof(SpecProperties))]
    public void Every_activity_property_is_classified_as_affecting_reuse_or_not(string property)
    {
        Dictionary<string, string> pair = new() { ["A"] = "b" };
        ActivitySpec spec = Step("one") with { TimeLimit = TimeSpan.FromHours(1) };
        (ActivitySpec changed, string reason) = property switch
        {
            "Name" => (spec with { Name = "other" }, "c0 has no activity of this name"),
            "Plugin" => (spec with { Plugin = "shell" }, "the command changed"),
            "Arguments" => (spec with { Arguments = ["x"] }, "the command changed"),
            "Options" => (spec with { Options = pair }, "the option 'A' changed"),
            "Environment" => (spec with { Environment = pair }, "the variable 'A' changed"),
            "Inputs" => (spec with { Inputs = [Outside] }, "the list of inputs changed"),
            "Outputs" => (spec with { Outputs = [DataRef.Parse("y")] }, "the declared outputs changed"),
            "OptionalOutputs" => (spec with { OptionalOutputs = spec.Outputs }, "the declared outputs changed"),
            "OutputPatterns" => (spec with { OutputPatterns = [new("*.txt")] }, "the declared outputs changed"),
            "WorkingDirectory" => (
                spec with { WorkingDirectory = DataRef.Parse("@agentdir/w") },
                "the working or output directory changed"),
            "OutputDirectory" => (
                spec with { OutputDirectory = DataRef.Parse("o") }, "the working or output directory changed"),
            "StandardInput" => (spec with { StandardInput = "i" }, "the standard streams changed"),
            "StandardOutput" => (spec with { StandardOutput = "o" }, "the standard streams changed"),
            "StandardError" => (spec with { StandardError = "e" }, "the standard streams changed"),
            "FailurePatterns" => (spec with { FailurePatterns = ["x"] }, "the failure patterns changed"),
            "Placement" => (spec with { Placement = new("c") }, "it ran on b, and is now placed on 'c'"),
            "Resources" => (spec with { Resources = new Resources(500) }, ""),
            "Retries" => (spec with { Retries = 2 }, ""),
            "RetryPolicy" => (spec with { RetryPolicy = new RetryPolicy(TimePercent: 200) }, ""),
            "TimeLimit" => (spec with { TimeLimit = null }, ""),
            "ExpectedTime" => (spec with { ExpectedTime = TimeSpan.FromHours(1) }, ""),
            "Priority" => (spec with { Priority = 3 }, ""),
            "Limits" => (spec with { Limits = [new("downloads", 1)] }, ""),
            "Checkpoint" => (spec with { Checkpoint = new(["state"]) }, ""),
            "IsRepeatable" => (spec with { IsRepeatable = true }, ""),
            "IsIntermediate" => (spec with { IsIntermediate = true }, ""),
            "Step" => (spec with { Step = "other" }, ""),
            "IsForced" => (spec with { IsForced = true }, "it is forced to run again"),
            "Results" => (spec with { Results = [new SavedOutput("", "saved")] }, ""),
            "StaysAtSite" => (spec with { StaysAtSite = true }, ""),
            "StartsOnce" => (spec with { StartsOnce = true }, ""),
            "Lease" => (spec with { Lease = TimeSpan.Zero }, ""),
            "WaitLimit" => (spec with { WaitLimit = TimeSpan.FromHours(1) }, ""),
            "Copies" => (spec with { Copies = 2 }, ""),
            "Provided" => (spec with { Provided = new(OutputManifest.Empty, null) }, ""),
            "Metadata" => (spec with { Metadata = pair }, ""),
            "OutputMetadata" => (spec with { OutputMetadata = [new(spec.Outputs[0].ToString(), pair)] }, ""),
            "NeedsApproval" => (spec with { NeedsApproval = true }, "it was not approved"),

            // These need other activities, or exclude reuse: see DynamicLedgerTests.
            "After" or "GeneratedBy" or "Expansion" or "Hook" => (spec, ""),
            _ => throw new InvalidOperationException($"decide whether {property} belongs in the fingerprint"),
        };
        CampaignRecord first = Submit(null, spec);
        Run(first, 0, _b);

        CampaignRecord second = Submit(first, changed);

        Assert.Equal(reason, second.RerunReason(0));
        Assert.Equal(reason.Length == 0, second.IsReuseCheck(0));
    }

    [Theory]
    [InlineData("one", "")]
    [InlineData("different", "the output of 'one' changed")]
    public void A_consumer_reruns_only_if_its_input_changed(string content, string reason)
    {
        CampaignRecord first = Submit(null, Step("one"), Step("two", "one"));
        Run(first, 0, _a);
        Run(first, 1, _a);
        CampaignRecord second = Submit(first, Step("one") with { Arguments = ["fixed"] }, Step("two", "one"));

        Run(second, 0, _b, content);

        Assert.Equal("the command changed", _log.LastResult.Changes[0].Figures!.RerunReason);
        Assert.Equal(reason, second.RerunReason(1));
        Assert.Equal(reason.Length == 0, second.IsReuseCheck(1));
    }

    [Fact]
    public void An_activity_reruns_after_an_order_only_dependency_reran()
    {
        ActivitySpec query = Step("query") with { After = ["load"] };
        CampaignRecord first = Submit(null, Step("load"), query);
        Run(first, 0, _a);
        Run(first, 1, _a);

        CampaignRecord same = Submit(first, Step("load"), query);
        Confirm(same, 0);
        CampaignRecord changed = Submit(first, Step("load") with { Arguments = ["fixed"] }, query);
        Run(changed, 0, _a);

        Assert.True(same.IsReuseCheck(1));
        Assert.Equal("it runs after 'load', which ran again", changed.RerunReason(1));
    }

    [Fact]
    public void A_consumer_of_recomputed_outputs_is_not_reused()
    {
        ActivitySpec[] steps = [Step("one"), Step("early", "one"), Step("late", "one") with { Placement = new("c") }];
        CampaignRecord first = Submit(null, steps);
        Run(first, 0, _a, "old");
        Run(first, 1, _a);
        _log.Run(first.Graph, 2, _c, new ActivityOutcome.Released(ErrorCode.InputMissing, "gone", 0));

        CampaignRecord meanwhile = Submit(first, steps);
        Run(meanwhile, 0, _b, "new");
        Run(first, 0, _b, "new");
        CampaignRecord later = Submit(first, steps);
        Confirm(later, 0);

        Assert.Equal("the output of 'one' changed", meanwhile.RerunReason(1));
        Assert.Equal("'one' was made again, and its outputs differ", first.RerunReason(1));
        Assert.Equal("it did not complete in c0", later.RerunReason(1));
    }

    [Fact]
    public void Chained_resumes_keep_the_origin_and_skip_a_canceled_campaign()
    {
        ActivitySpec step = Step("one") with { Inputs = [Outside] };
        Provenance provenance = new([Digest.Of([7])], null);
        CampaignRecord first = Submit(null, step);
        Run(first, 0, _b, provenance: provenance);
        CampaignRecord second = Submit(first, step);
        Confirm(second, 0);
        CampaignRecord third = Submit(second, step);
        _log.Read("a", new LogEntry.CampaignCanceled(third.Graph.Id, ""));

        ReuseCandidate candidate = OrderOf(Submit(third, step), 0).Reuse!;

        Assert.Equal((first.Graph.Id, provenance), (candidate.Activity.Campaign, candidate.Provenance));
        Assert.Equal(0, third.Reuse.OpenChecks);
    }

    [Fact]
    public void Reuse_starts_at_protocol_6_and_includes_older_results()
    {
        LogBuilder log = new();
        MemberKey founder = log.Found("a", ProtocolVersion.FoundingLimits);
        CampaignRecord first = log.Submit(CampaignOwner.Local, null, [Step("one")]);
        log.Run(first.Graph, 0, new ActivityOutcome.Succeeded(Outputs("one"), RunFigures.None));
        Assert.False(log.Submit(CampaignOwner.Local, first.Graph.Id, [Step("one")]).IsReuseCheck(0));

        log.Install([founder], log.Join("b"));
        log.Read("b", new LogEntry.ProtocolActivated(ProtocolVersion.CampaignControls));

        Assert.Null(log.LastResult.IgnoreReason);
        Assert.True(log.Submit(CampaignOwner.Local, first.Graph.Id, [Step("one")]).IsReuseCheck(0));
    }

    [Fact]
    public void A_result_without_the_digests_of_its_outside_inputs_is_reused_only_if_the_campaign_pins_them()
    {
        ActivityInput pinned = ActivityInput.Of(Outside.Ref with { Digest = Digest.Of([1]) });
        ActivitySpec[] steps = [Step("open") with { Inputs = [Outside] }, Step("pinned") with { Inputs = [pinned] }];
        CampaignRecord first = Submit(null, steps);
        Run(first, 0, _b);
        Run(first, 1, _b);

        CampaignRecord second = Submit(first, steps);

        Assert.Equal("b did not record the digests of its outside inputs", second.RerunReason(0));
        Assert.True(second.IsReuseCheck(1));
    }

    [Fact]
    public void A_declined_check_queues_the_activity_without_penalty()
    {
        CampaignRecord first = Submit(null, Step("one"));
        Run(first, 0, _b);
        CampaignRecord second = Submit(first, Step("one"));

        Answer(second, 0, new ActivityOutcome.Released(ErrorCode.InputMissing, "the input 'x' changed"));

        Assert.Equal((Queued, 0), (second.Activities[0].State, second.Activities[0].Releases));
        Assert.False(second.HasFailedAt(0, _b.Agent));
        Assert.Equal(("the input 'x' changed", null), (second.RerunReason(0), OrderOf(second, 0).Reuse));
    }

    [Fact]
    public void A_check_that_returns_other_outputs_is_rejected()
    {
        CampaignRecord first = Submit(null, Step("one"));
        Run(first, 0, _b);
        CampaignRecord second = Submit(first, Step("one"));

        Answer(second, 0, new ActivityOutcome.Succeeded(Outputs("forged"), RunFigures.None));

        Assert.Equal(Queued, second.Activities[0].State);
    }

    [Fact]
    public void When_the_holder_is_lost_another_agent_checks()
    {
        CampaignRecord first = Submit(null, Step("one"));
        Run(first, 0, _b);
        CampaignRecord second = Submit(first, Step("one"));

        _log.Install([_a, _b, _c], _a, _c);

        Assert.True(second.IsReuseCheck(0));
        Assert.NotEqual(_b, second.Activities[0].Holder);
        Assert.Empty(_log.State.Ledger.LostWith(new ActivityId(second.Graph.Id, 0)));
        Confirm(second, 0);
        Assert.Equal(Completed, second.State);
    }

    [Fact]
    public void Intermediate_outputs_are_required_only_when_a_consumer_must_run()
    {
        ActivitySpec make = Step("make") with { IsIntermediate = true };
        CampaignRecord first = Submit(null, make, Step("use", "make"));
        Run(first, 0, _b);
        Run(first, 1, _b);

        CampaignRecord same = Submit(first, make, Step("use", "make"));
        Assert.False(OrderOf(same, 0).Reuse!.NeedsOutputs);
        Confirm(same, 0);
        Confirm(same, 1);
        Assert.Equal(Completed, same.State);

        CampaignRecord changed = Submit(same, make, Step("use", "make") with { Arguments = ["fixed"] });
        Confirm(changed, 0);
        Assert.Equal(Created, changed.Activities[1].State);
        Assert.True(OrderOf(changed, 0).Reuse!.NeedsOutputs);
        Answer(changed, 0, new ActivityOutcome.Released(ErrorCode.InputMissing, "gone"));
        Run(changed, 0, _a);
        Assert.Equal((false, Queued), (changed.IsReused(0), changed.Activities[1].State));
    }

    [Fact]
    public void Open_checks_are_bounded()
    {
        ActivitySpec[] steps = [.. Enumerable.Range(0, ReuseQueue.MaxOpen + 2).Select(i => Step($"s{i}"))];
        CampaignRecord first = Submit(null, steps);
        Array.ForEach([.. Enumerable.Range(0, steps.Length)], i => Run(first, i, _b));

        CampaignRecord second = Submit(first, steps);
        Assert.Equal(ReuseQueue.MaxOpen, second.Count(Assigned));
        Array.ForEach([.. Enumerable.Range(0, steps.Length)], i => Confirm(second, i));

        Assert.Equal(Completed, second.State);
    }

    [Fact]
    public void Results_of_another_owner_are_never_reused()
    {
        ActivitySpec step = Step("one") with { IsRepeatable = true };
        CampaignRecord first = Submit(null, step);
        Run(first, 0, _b, provenance: new Provenance([], Digest.Of([1])));

        Assert.False(Submit(new CampaignOwner("bob", []), first, step).IsReuseCheck(0));
        Assert.True(Submit(null, step).IsReuseCheck(0));
    }

    [Fact]
    public void A_repeatable_result_is_offered_under_any_name_if_its_producer_satisfies_the_placement()
    {
        ActivitySpec step = Step("one") with { IsRepeatable = true };
        Run(Submit(null, step), 0, _b, provenance: new Provenance([], Digest.Of([1])));

        CampaignRecord second = Submit(
            null,
            step with { Name = "renamed" },
            step with { Name = "here", Placement = new("b") },
            step with { Name = "elsewhere", Placement = new("c") },
            step with { Name = "ordinary", IsRepeatable = false });

        Assert.Equal([true, true, false, false], Enumerable.Range(0, 4).Select(second.IsReuseCheck));
        Assert.True(OrderOf(second, 0).Reuse!.ChecksHost);
    }

    private static ActivityInput Outside => ActivityInput.Of(DataRef.Parse("a://reference"));

    private static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Outputs = [new DataRef.Relative("x")],
        Inputs = [.. reads.Select(producer => new ActivityInput(new DataRef.Output(producer, "x"), producer))],
    };

    private static OutputManifest Outputs(string content) =>
        OutputManifest.Of([new OutputFile("x", 1, Digest.Of(System.Text.Encoding.UTF8.GetBytes(content)), false)]);

    private CampaignRecord Submit(CampaignRecord? resumes, params ActivitySpec[] activities) =>
        Submit(CampaignOwner.Local, resumes, activities);

    private CampaignRecord Submit(CampaignOwner owner, CampaignRecord? resumes, params ActivitySpec[] activities) =>
        _log.Submit(owner, resumes?.Graph.Id, activities);

    private static RunOrder OrderOf(CampaignRecord campaign, int index) =>
        campaign.OrderOf(index, campaign.Activities[index].Attempt);

    private void Run(
        CampaignRecord campaign, int index, MemberKey agent, string? content = null, Provenance? provenance = null)
    {
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, index, agent);
        ActivityOutcome.Succeeded outcome = new(Outputs(content ?? campaign.Spec(index).Name), RunFigures.None);
        _log.Read(
            agent.Agent.Text,
            new LogEntry.Finished(agent, [new RunResult(activity, attempt, outcome) { Provenance = provenance }]));
        Assert.Empty(_log.LastResult.Refused);
    }

    private void Confirm(CampaignRecord campaign, int index) => Answer(
        campaign, index, new ActivityOutcome.Succeeded(OrderOf(campaign, index).Reuse!.Outputs, RunFigures.None));

    private void Answer(CampaignRecord campaign, int index, ActivityOutcome outcome) => _log.End(
        (new ActivityId(campaign.Graph.Id, index), campaign.Activities[index].Attempt),
        campaign.Activities[index].Holder,
        outcome);
}
