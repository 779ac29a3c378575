using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>
/// A campaign ends whichever transition makes its last activity final. Before protocol 9 some left it running, and a
/// replay must still do so.
/// </summary>
public sealed class CampaignEndTests
{
    private const int Old = ProtocolVersion.CampaignEnds - 1;
    private const int New = ProtocolVersion.CampaignEnds;

    private static readonly ActivityOutcome s_success =
        new ActivityOutcome.Succeeded(OutputManifest.Of([new("x", 1, Digest.Of([1]), false)]), RunFigures.None);

    private readonly LogBuilder _log = new();
    private MemberKey _a;

    [Theory]
    [InlineData(Old, Running)]
    [InlineData(New, Failed)]
    public void A_result_at_an_unlinked_site_cannot_be_computed_again(int protocol, ActivityState expected)
    {
        CampaignRecord campaign = LoseResultAtSite(protocol);

        Assert.Equal([Failed, Skipped], campaign.Activities.ToArray().Select(activity => activity.State));
        Assert.Equal(expected, campaign.State);
        Assert.Equal(protocol == New ? -1 : 1, _log.LastResult.Changes[^1].Activity);
    }

    [Theory]
    [InlineData(Old, Running)]
    [InlineData(New, Failed)]
    public void A_reuse_check_finds_no_agent_and_the_inputs_cannot_be_computed(int protocol, ActivityState expected)
    {
        CampaignRecord campaign = AbandonReuseCheck(protocol);

        Assert.Equal([Failed, Skipped, Skipped, Skipped], campaign.Activities.ToArray().Select(one => one.State));
        Assert.Equal(expected, campaign.State);
    }

    [Theory]
    [InlineData(Old, Created)]
    [InlineData(New, Queued)]
    public void The_closing_hook_runs_after_such_a_reuse_check(int protocol, ActivityState expected)
    {
        CampaignRecord campaign = AbandonReuseCheck(protocol, Hook);

        Assert.Equal(expected, campaign.Activities[^1].State);
        Assert.Equal(Running, campaign.State);
    }

    [Fact]
    public void The_activation_ends_a_campaign_that_was_left_running_and_no_other()
    {
        CampaignRecord stuck = LoseResultAtSite(Old);
        CampaignRecord waiting = Submit(null, Step("one"), Hook);
        (long change, long micros) = (stuck.LastChange, _log.State.BrokerMicros);

        Activate();

        CampaignChange end = Assert.Single(_log.LastResult.Changes);
        Assert.Equal((stuck.Graph.Id, change + 1, -1, Failed), (end.Campaign, end.Number, end.Activity, end.State));
        Assert.Equal((Failed, Created), (stuck.State, waiting.State));
        Assert.Equal(micros, _log.State.BrokerMicros);
    }

    [Fact]
    public void The_activation_runs_a_hook_that_was_left_waiting()
    {
        CampaignRecord stuck = AbandonReuseCheck(Old, Hook);

        Activate();
        _log.Run(stuck.Graph, 4, s_success);

        Assert.Equal(Failed, stuck.State);
    }

    private static ActivitySpec Hook => Step("notify") with { Hook = new ActivityHook(HookEvent.Failure) };

    private static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Outputs = [new DataRef.Relative("x")],
        Inputs = [.. reads.Select(producer => new ActivityInput(new DataRef.Output(producer, "x"), producer))],
    };

    // The founder is upgraded at once, so that an activation needs no new view, which would end the campaign too.
    private void Found(int protocol)
    {
        _log.Found("a", protocol);
        _a = _log.Join("a");
        _log.Install([_a], _a);
        Assert.Equal(_a, Assert.Single(_log.State.View.Members).Key);
    }

    private void Activate()
    {
        _log.Read("a", new LogEntry.ProtocolActivated(New));
        Assert.Null(_log.LastResult.IgnoreReason);
    }

    // The producer completes at the site in its last attempt, and the link is removed before the reader has run.
    private CampaignRecord LoseResultAtSite(int protocol)
    {
        Found(protocol);
        SiteTrust trust = new("", 1, [Digest.Of([1])]);
        SiteRequest link = new(SiteVerb.Link, "hpc", default)
        {
            OwnName = "lab",
            Terms = new SiteTerms(1000, 10, 0, SiteTerms.MinReclaimMicros),
            Pin = trust.Authority,
        };
        _log.Read("a", new LogEntry.SiteRequested(link, trust));
        _log.Read("a", new LogEntry.SiteReported("hpc", SiteEvent.Connected));
        CampaignRecord campaign = Submit(null, Step("producer"), Step("reader", "producer"));
        for (int i = 0; i < ReplayLimits.Default.MaxReleases; i++)
        {
            _log.Run(campaign.Graph, 0, new ActivityOutcome.Released(ErrorCode.JobLost, "preempted"));
        }

        (ActivityId activity, Attempt attempt) = (new(campaign.Graph.Id, 0), campaign.Activities[0].Attempt);
        _log.Read("a", new LogEntry.Delegated("hpc", [(activity, attempt)]));
        _log.Read("a", new LogEntry.DelegationsReported("hpc", [], [new RunResult(activity, attempt, s_success)]));
        Assert.Equal(Completed, campaign.Activities[0].State);

        _log.Read("a", new LogEntry.SiteRequested(new SiteRequest(SiteVerb.Unlink, "hpc", default), null));
        return campaign;
    }

    // The reader's check is given up after the source has failed, so the intermediate that it needs cannot be made.
    private CampaignRecord AbandonReuseCheck(int protocol, params ActivitySpec[] hooks)
    {
        Found(protocol);
        ActivitySpec[] steps =
            [Step("source"), Step("middle", "source") with { IsIntermediate = true }, Step("reader", "middle")];
        CampaignRecord first = Submit(null, steps);
        Array.ForEach([0, 1, 2], index => _log.Run(first.Graph, index, s_success));

        CampaignRecord campaign = Submit(first, [.. steps, Step("added", "source"), .. hooks]);
        Answer(campaign, 0, s_success);
        Answer(campaign, 1, s_success);
        _log.Run(campaign.Graph, 3, new ActivityOutcome.Released(ErrorCode.InputMissing, "gone", MissingProducer: 0));
        _log.Run(campaign.Graph, 0, new ActivityOutcome.Failed(ErrorCode.BadReference, "no input", RunFigures.None));
        Answer(campaign, 2, new ActivityOutcome.Released(ErrorCode.Draining, "it is draining"));
        return campaign;
    }

    private CampaignRecord Submit(CampaignRecord? resumes, params ActivitySpec[] activities) =>
        _log.Submit(CampaignOwner.Local, resumes?.Graph.Id, activities);

    private void Answer(CampaignRecord campaign, int index, ActivityOutcome outcome) =>
        _log.End((new ActivityId(campaign.Graph.Id, index), campaign.Activities[index].Attempt), _a, outcome);
}
