using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Sites;

/// <summary>How long a delegated attempt is awaited over a link whose own wait is five minutes.</summary>
public sealed class SiteLeaseTests
{
    private const long Minute = 60_000_000;
    private const int New = ProtocolVersion.Leases;

    private static readonly ActivitySpec s_work = new() { Name = "work", Plugin = "noop" };

    private readonly LogBuilder _log = new();

    [Theory]
    [InlineData(New, 0, false, null, 5)]
    [InlineData(New, 20, false, null, 20)]
    [InlineData(New, 600, false, null, 40)]
    [InlineData(New, 0, true, null, 72 * 60)]
    [InlineData(New, 0, false, 90, 90)]
    [InlineData(New, 600, true, 0, 5)]
    [InlineData(New - 1, 600, true, null, 5)]
    public void It_is_taken_back_after_its_lease_and_its_late_result_does_not_count(
        int protocol, int ran, bool isPlaced, int? chosen, int minutes)
    {
        CampaignRecord campaign = LoseLinkAfter(protocol, ran, s_work with
        {
            Placement = new() { Site = isPlaced ? "hpc" : null },
            Lease = chosen * TimeSpan.FromMinutes(1),
        });

        ReclaimAfter(minutes - 1);
        Assert.Equal(ActivityState.Running, campaign.Activities[0].State);
        ReclaimAfter(2);
        Report(SiteEvent.Connected);
        Succeed(campaign);

        Assert.Equal((ActivityState.Queued, 2), (campaign.Activities[0].State, campaign.Activities[0].Attempt.Number));
    }

    [Fact]
    public void A_site_that_returns_in_time_keeps_it_and_the_note_says_how_long_that_is()
    {
        CampaignRecord campaign = LoseLinkAfter(New, 600, s_work);
        long until = _log.State.BrokerMicros + (40 * Minute);

        ReclaimAfter(39);
        Assert.Equal($"{LeaseNote.Of(until)}; last: on node", campaign.NoteOf(0).Text);
        Report(SiteEvent.Connected);
        Assert.Equal("on node", campaign.NoteOf(0).Text);
        Succeed(campaign);

        Assert.Equal(ActivityState.Completed, campaign.State);
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(600, 40)]
    public void The_lease_counts_from_the_return_of_another_site_that_could_run_it(int ran, int minutes)
    {
        CampaignRecord campaign = LoseLinkAfter(New, ran, s_work with { Plugin = "rare" });
        Capabilities node = new(["rare"], [], [], new Resources(1000), 1000) { Allow = new([new(["*@lab"])]) };
        SiteOffer offer = new([(AgentId.Parse("node"), node)], 1000, []);
        Link("cloud");
        ReclaimAfter(120);

        _log.Read("a", new LogEntry.SiteReported("cloud", SiteEvent.Connected) { Offer = offer });
        long until = _log.State.BrokerMicros + (minutes * Minute);
        ReclaimAfter(minutes - 1);
        Assert.Equal($"{LeaseNote.Of(until)}; last: on node", campaign.NoteOf(0).Text);
        ReclaimAfter(2);

        Assert.Equal(ActivityState.Queued, campaign.Activities[0].State);
    }

    private CampaignRecord LoseLinkAfter(int protocol, int minutes, ActivitySpec spec)
    {
        _log.Found("a", protocol);
        MemberKey member = _log.Join("a");
        _log.Install([member], member);
        Link("hpc");
        Report(SiteEvent.Connected);
        CampaignRecord campaign = _log.Submit(CampaignOwner.Local, null, [spec]);
        RunReport running = new(new(campaign.Graph.Id, 0), Attempt.First, ActivityState.Running, "on node");
        _log.Read("a", new LogEntry.Delegated("hpc", [(running.Activity, running.Attempt)]));
        _log.Read("a", new LogEntry.DelegationsReported("hpc", [running], []));
        _log.Wait(minutes * Minute);
        Report(SiteEvent.Lost);
        return campaign;
    }

    private void Link(string site)
    {
        SiteTrust trust = new("", 1, [Digest.Of([1])]);
        SiteRequest link = new(SiteVerb.Link, site, default)
        {
            OwnName = "lab",
            Terms = new SiteTerms(1000, 10, 0, 5 * Minute),
            Pin = trust.Authority,
        };
        _log.Read("a", new LogEntry.SiteRequested(link, trust));
    }

    private void Report(SiteEvent what) => _log.Read("a", new LogEntry.SiteReported("hpc", what));

    private void ReclaimAfter(int minutes)
    {
        _log.Wait(minutes * Minute);
        Report(SiteEvent.Reclaimed);
    }

    private void Succeed(CampaignRecord campaign)
    {
        ActivityOutcome done = new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);
        RunResult result = new(new(campaign.Graph.Id, 0), Attempt.First, done);
        _log.Read("a", new LogEntry.DelegationsReported("hpc", [], [result]));
    }
}
